//go:build long && !race

package dlq_test

import (
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"modernc.org/sqlite"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

const (
	millionKinds   = 16
	millionDoubled = 16
	million        = millionKinds << millionDoubled
)

// An operator looks at the status first, and does not wait for it: the database counts each letter once, in an index.
// With the race detector, SQLite needs many minutes to insert them, so "make test-million" runs this without it.
func TestAMillionLettersAreCountedAtOnce(t *testing.T) {
	t.Parallel()
	const kinds, doubled, letters = millionKinds, millionDoubled, million
	eachMetered(t, func(r *rig, measure meter) {
		for i := range kinds {
			r.must(r.collect(r.died(fmt.Sprint("order-", i), "body", map[string]any{wire.HeaderReason: "cause " + string(rune('a'+i))})))
		}
		columns := "state, queue, virtual_host, source, consumer_name, message_key, no_key, fingerprint, guessed, body_print, reason, error_text, kind, shape, attempts, " +
			"first_failure, died_at, claimed_at, collected_at, changed_at, seen, redrives, run_id, sent_key, copy_of, merged_into, size, amqp, envelope, body"
		for range doubled {
			r.exec("INSERT INTO sekali_dead_letters (" + columns + ") SELECT " + columns + " FROM sekali_dead_letters")
		}
		switch r.of.name {
		case "postgres":
			testkit.Vacuum(r, r.db, "sekali_dead_letters")
		case "mariadb":
			r.exec("ANALYZE TABLE sekali_dead_letters")
		default:
			r.exec("ANALYZE")
		}
		page, err := console.New(r.letters, console.Config{
			Authorize: func(*http.Request) (string, error) { return "vic", console.ErrViewer },
		})
		r.must(err)
		defer page.Close()
		views := map[string]func() error{
			"status": func() error {
				all, err := r.letters.Status(t.Context(), nil)
				if err == nil && (len(all) != 1 || all[0].Letters != letters || all[0].Top.Count != letters/kinds) {
					err = fmt.Errorf("%+v", all)
				}
				return err
			},
			"kinds": func() error {
				got, err := r.letters.Kinds(t.Context(), dlq.Filter{})
				if err == nil && len(got) != kinds {
					err = fmt.Errorf("%d kinds", len(got))
				}
				return err
			},
			"page": func() error {
				answer := httptest.NewRecorder()
				page.ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", http.NoBody))
				if strings.Count(answer.Body.String(), "kind?id=") != kinds {
					return errors.New(answer.Body.String())
				}
				return nil
			},
			"curve": func() error {
				all, err := r.letters.Kinds(t.Context(), dlq.Filter{})
				r.must(err)
				answer := httptest.NewRecorder()
				page.ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/curve?id="+all[0].ID, http.NoBody))
				if answer.Code != http.StatusOK {
					return errors.New(answer.Body.String())
				}
				return nil
			},
		}
		for name, view := range views {
			best := time.Hour // others may use the machine, too
			for range 3 {
				began := time.Now()
				r.must(view())
				best = min(best, time.Since(began))
			}
			work, within := measure(func() { r.must(view()) })
			r.Logf("%s with %d letters: %s, %s", name, letters, best, work)
			if !within {
				r.Errorf("%s read %s, want about one pass through an index", name, work)
			}
		}

		work, within := measure(func() {
			r.must(views["status"]())
			_, err := r.letters.Count(t.Context(), dlq.Filter{Error: "cause", UpTo: letters / kinds})
			r.must(err)
		})
		r.Logf("status and the rows of one letter in %d: %s", kinds, work)
		if within {
			r.Error("the limits allow a view that reads the rows of as many letters as a kind has")
		}
	})
}

// meter runs a view, and says what the database read for it, and whether that is within the limits.
type meter func(view func()) (work string, within bool)

// eachMetered is each with a meter for the letters.
func eachMetered(t *testing.T, f func(r *rig, measure meter)) {
	t.Helper()
	for _, server := range []struct {
		of     database
		driver string
		create func(testing.TB) string
	}{
		{databases[0], "postgres", testkit.NewPostgresDatabase},
		{databases[2], "mysql", testkit.NewMariaDBDatabase},
	} {
		t.Run(server.of.name, func(t *testing.T) {
			t.Parallel()
			dsn := server.create(t)
			server.of.open = func(t testing.TB) *sql.DB { return pool(t, server.driver, dsn) }
			r, recorded := newRig(t, server.of, dlq.Config{}), testkit.Record(t, server.driver, dsn)
			r.db = recorded.DB
			r.reopen()

			f(r, func(view func()) (string, bool) {
				var sum testkit.Reads
				for _, query := range recorded.Reads(t, view) {
					sum.Add(query)
				}
				return fmt.Sprintf("%+v", sum), sum.Rows <= 1000 && sum.Entries >= million && sum.Entries <= million*5/4
			})
		})
	}

	t.Run("sqlite", func(t *testing.T) {
		t.Parallel()
		d, dsn := databases[3], sqliteinbox.DSN(filepath.Join(t.TempDir(), "letters.db"))
		d.open = func(t testing.TB) *sql.DB { return pool(t, "sqlite", dsn) }
		r := newRig(t, d, dlq.Config{})
		r.db = d.open(t)
		r.db.SetMaxOpenConns(1)               // which has the counters
		r.exec("PRAGMA cache_size = -262144") // KiB, to fill the indexes faster
		r.reopen()

		f(r, func(view func()) (string, bool) {
			r.pagesRead()
			view()
			n := r.pagesRead()
			return fmt.Sprint(n, " pages"), n > 0 && n <= million/80*5/4 // a page has about 80 entries of the index
		})
	})
}

// pagesRead returns how many pages SQLite has read since the last call, from its cache or its file.
func (r *rig) pagesRead() (n int) {
	r.Helper()
	conn, err := r.db.Conn(r.Context())
	r.must(err)
	defer func() { r.must(conn.Close()) }()

	r.must(conn.Raw(func(raw any) error {
		counters, ok := raw.(sqlite.DBStatus)
		if !ok {
			return fmt.Errorf("%T has no counters", raw)
		}

		hits, _, hitsErr := counters.Status(sqlite.DBStatusCacheHit, true)
		misses, _, err := counters.Status(sqlite.DBStatusCacheMiss, true)
		n = hits + misses
		return errors.Join(hitsErr, err)
	}))

	return n
}
