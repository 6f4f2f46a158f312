package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// sharedTable is a database whose table processed_messages the user made.
type sharedTable struct {
	t      *testing.T
	driver string
	dsn    string
	db     *sql.DB
	log    testkit.Log
}

func newSharedTable(t *testing.T, driver string) *sharedTable {
	s := &sharedTable{t: t, driver: driver, dsn: testinbox.NewSource(t, driver)}
	s.db = testinbox.Open(t, strings.Replace(driver, "pgx", "postgres", 1), s.dsn)

	text, timestamp := "VARCHAR(400)", "TIMESTAMPTZ"
	switch driver {
	case "mysql":
		text, timestamp = "VARBINARY(400)", "DATETIME"
	case "sqlite":
		timestamp = "TIMESTAMP"
	}
	testkit.Exec(t, s.db, "CREATE TABLE effects (consumer VARCHAR(40), name VARCHAR(40))",
		fmt.Sprintf("CREATE TABLE processed_messages (consumer_name %[1]s NOT NULL, message_key %[1]s NOT NULL, processed_at "+
			"%[2]s NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (consumer_name, message_key))", text, timestamp))
	testkit.Must(t, testinbox.Migrate(t, driver, s.db))
	return s
}

// inbox registers a consumer in a new inbox.
func (s *sharedTable) inbox(c inbox.Config, consumer inbox.Consumer) (box *inbox.Inbox, err error) {
	c.Service, c.Logger = "shop", s.log.Logger()
	if s.driver == "pgx" {
		pool, poolErr := pgxpool.New(s.t.Context(), s.dsn)
		testkit.Must(s.t, poolErr)
		s.t.Cleanup(pool.Close)
		box, err = pgxinbox.Open(s.t.Context(), pool, pgxinbox.Config{Config: c})
	} else {
		box, err = testinbox.Inbox(s.t, s.driver, s.db, c)
	}
	testkit.Must(s.t, err)
	return box, box.Register(s.t.Context(), consumer)
}

func insertRow(consumer, key string) string {
	return "INSERT INTO processed_messages (consumer_name, message_key) VALUES ('" + consumer + "', '" + key + "')"
}

// change sends a statement in the run of ctx, and reports whether it changed a row.
func (s *sharedTable) change(ctx context.Context, query string) (bool, error) {
	if tx, err := pgxinbox.Tx(ctx); err == nil {
		tag, err := tx.Exec(ctx, query)
		return tag.RowsAffected() > 0, err
	}
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return false, err
	}
	return changes(ctx, tx, query)
}

func changes(ctx context.Context, tx inbox.DBTX, query string) (bool, error) {
	res, err := tx.ExecContext(ctx, query)
	if err != nil {
		return false, err
	}
	n, err := res.RowsAffected()
	return n > 0, err
}

func (s *sharedTable) finds(ctx context.Context, condition string) (found bool, err error) {
	query := "SELECT EXISTS (SELECT 1 FROM processed_messages WHERE " + condition + ")"
	if tx, err := pgxinbox.Tx(ctx); err == nil {
		err = tx.QueryRow(ctx, query).Scan(&found)
		return found, err
	}
	tx, err := inbox.Tx(ctx)
	if err == nil {
		err = tx.QueryRowContext(ctx, query).Scan(&found)
	}
	return found, err
}

func (s *sharedTable) insertNew(consumer, key string) string {
	if s.driver == "mysql" {
		return strings.Replace(insertRow(consumer, key), "INSERT", "INSERT IGNORE", 1)
	}
	return insertRow(consumer, key) + " ON CONFLICT DO NOTHING"
}

// ownCheck is a user's deduplication under the name owner. It reports whether the key is new.
type ownCheck func(ctx context.Context, s *sharedTable, owner, key string) (bool, error)

var ownChecks = map[string]ownCheck{
	"insert": func(ctx context.Context, s *sharedTable, owner, key string) (bool, error) {
		return s.change(ctx, s.insertNew(owner, key))
	},
	"violation": func(ctx context.Context, s *sharedTable, owner, key string) (bool, error) {
		if _, err := s.change(ctx, insertRow(owner, key)); err != nil {
			return false, inbox.Skip
		}
		return true, nil
	},
	"select, insert": func(ctx context.Context, s *sharedTable, owner, key string) (bool, error) {
		if found, err := s.finds(ctx, "consumer_name = '"+owner+"' AND message_key = '"+key+"'"); found || err != nil {
			return false, err
		}
		return s.change(ctx, insertRow(owner, key))
	},
	"select, log": func(ctx context.Context, s *sharedTable, owner, key string) (bool, error) {
		found, err := s.finds(ctx, "consumer_name = '"+owner+"' AND message_key = '"+key+"'")
		if found {
			_, err = s.change(ctx, "INSERT INTO effects VALUES ('log', 'duplicate')")
		}
		if found || err != nil {
			return false, err
		}
		return s.change(ctx, insertRow(owner, key))
	},
	"select by key": func(ctx context.Context, s *sharedTable, _, key string) (bool, error) {
		found, err := s.finds(ctx, "message_key = '"+key+"'")
		return !found, err
	},
}

// adopt runs old and new messages twice through a consumer whose predecessor had the name owner.
func (s *sharedTable) adopt(consumer inbox.Consumer, owner, way string, check ownCheck) {
	name := consumer.Name
	old, fresh := name+"-old", []string{name + "-1", name + "-2"}
	testkit.Exec(s.t, s.db, insertRow(owner, old))

	c := inbox.Config{Alongside: []string{owner}}
	if way == "Already" {
		c.Already = func(ctx context.Context, c inbox.Claim) (bool, error) {
			isNew, err := check(ctx, s, owner, c.Key)
			return !isNew, err
		}
	}
	box, err := s.inbox(c, consumer)
	testkit.Must(s.t, err)

	handle := func(ctx context.Context, key string) (err error) {
		if way != "Already" {
			if isNew, err := check(ctx, s, owner, key); !isNew {
				return err
			}
		}
		_, err = s.change(ctx, "INSERT INTO effects VALUES ('"+name+"', '"+key+"')")
		return err
	}
	claims := []inbox.Claim{{Consumer: name, Key: fresh[0]}, {Consumer: name, Key: old}, {Consumer: name, Key: fresh[1]}}
	if way == "batch" {
		_, err := box.DoBatch(s.t.Context(), name, claims, func(ctx context.Context, claimed []int) (err error) {
			for _, i := range claimed {
				err = errors.Join(err, handle(ctx, claims[i].Key))
			}
			return err
		})
		testkit.Must(s.t, err)
	}
	for _, claim := range append(claims, claims...) {
		_, err := box.Do(s.t.Context(), claim, func(ctx context.Context) error { return handle(ctx, claim.Key) })
		testkit.Must(s.t, err)
	}

	for table, where := range map[string]string{"effects": "consumer = '%s' AND name", "processed_messages": "consumer_name = '%s' AND message_key"} {
		all := count(s.t, s.db, table+" WHERE "+fmt.Sprintf(where, name)+" <> '"+old+"'")
		if n := count(s.t, s.db, table+" WHERE "+fmt.Sprintf(where, name)+" LIKE '"+name+"-_'"); n != 2 || all != 2 {
			s.t.Errorf("%s: %s has %d rows for the 2 new messages, and %d others", name, table, n, all-n)
		}
	}
	if count(s.t, s.db, "effects WHERE name = '"+old+"'") != 0 {
		s.t.Errorf("%s: the old message ran again", name)
	}
	testkit.Exec(s.t, s.db, "DELETE FROM processed_messages")
}

func eachStore(t *testing.T, test func(s *sharedTable)) {
	t.Parallel()
	for _, driver := range testkit.Sample(t, "postgres", "pgx", "mysql", "sqlite") {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			test(newSharedTable(t, driver))
		})
	}
}

func TestTheUsersOwnDeduplicationDoesNotFindOurClaim(t *testing.T) {
	testkit.FullOnly(t)
	eachStore(t, func(s *sharedTable) {
		for kind, check := range ownChecks {
			for _, way := range []string{"handler", "batch", "observe", "Already"} {
				if kind == "violation" && (way == "Already" || way == "batch") { // only a single handler can skip
					continue
				}

				c := inbox.Consumer{Name: kind + " in " + way}
				if way == "observe" {
					c.Mode = inbox.Observe
				}
				s.adopt(c, c.Name, way, check)
				c.Name += " 2"
				s.adopt(c, "by hand", way, check)
			}
		}
	})
}

func TestADeduplicationOnTheRawTransactionDoesNotFindOurClaim(t *testing.T) {
	t.Parallel()
	for _, driver := range testkit.Sample(t, "postgres", "mysql", "sqlite") {
		for _, take := range []func(context.Context) (*sql.Tx, error){inbox.SQLTx, inbox.UncheckedTx} {
			newSharedTable(t, driver).adopt(inbox.Consumer{Name: "stock"}, "stock", "handler",
				func(ctx context.Context, s *sharedTable, owner, key string) (bool, error) {
					tx, err := take(ctx)
					if err != nil {
						return false, err
					}
					return changes(ctx, tx, s.insertNew(owner, key))
				})
		}
	}
}

func TestAHandlerCanStillReadItsOwnClaim(t *testing.T) {
	eachStore(t, func(s *sharedTable) {
		box, err := s.inbox(inbox.Config{}, inbox.Consumer{Name: "stock"})
		testkit.Must(s.t, err)

		runs := 0
		for _, key := range []string{"1", "2"} {
			runs = 0
			_, err := box.Do(s.t.Context(), inbox.Claim{Consumer: "stock", Key: key}, func(ctx context.Context) error {
				runs++
				_, err := s.change(ctx, "INSERT INTO effects SELECT consumer_name, message_key FROM processed_messages "+
					"WHERE message_key = '"+key+"'")
				return err
			})
			testkit.Must(s.t, err)
		}
		if n := count(s.t, s.db, "effects"); n != 2 || runs != 1 {
			s.t.Errorf("%d effects of 2 messages, and the second ran %d times", n, runs)
		}
	})
}

func TestRowsOfAnotherNameAreNeitherIgnoredNorPurged(t *testing.T) {
	eachStore(t, func(s *sharedTable) {
		t, stock := s.t, inbox.Consumer{Name: "stock"}
		testkit.Exec(t, s.db, "INSERT INTO processed_messages VALUES ('by hand', 'old', '2020-01-01 00:00:00')")

		_, err := s.inbox(inbox.Config{}, stock)
		testkit.Says(t, fmt.Sprint(err), `"by hand"`, "Already", "Alongside")

		box, err := s.inbox(inbox.Config{Alongside: []string{"by hand"}}, stock)
		testkit.Must(t, err)
		testkit.Exec(t, s.db, "INSERT INTO processed_messages VALUES ('stock', 'old', '2020-01-01 00:00:00')")
		purged, err := box.Purge(t.Context(), "stock", inbox.PurgeOptions{Keep: time.Hour})
		testkit.Must(t, err)
		if purged.Deleted != 1 || count(t, s.db, "processed_messages WHERE consumer_name = 'by hand'") != 1 {
			t.Errorf("the purge deleted %d rows, want only its own", purged.Deleted)
		}

		// A consumer that has run may be right.
		_, err = s.inbox(inbox.Config{}, stock)
		testkit.Must(t, err)
		s.log.Line(t, "WARN", "by hand", "would ignore")
	})
}

func TestKeysThatWeStoreAsHashesAreFoundInTheirOldForm(t *testing.T) {
	eachStore(t, func(s *sharedTable) {
		t, stock, keys := s.t, inbox.Consumer{Name: "stock"}, []string{"sha256:abc", strings.Repeat("k", 300)}
		testkit.Exec(t, s.db, insertRow("stock", keys[0]), insertRow("stock", keys[1]))

		_, err := s.inbox(inbox.Config{}, stock)
		testkit.Says(t, fmt.Sprint(err), "hashes", "Already")

		box, err := s.inbox(inbox.Config{Already: func(ctx context.Context, c inbox.Claim) (bool, error) {
			return s.finds(ctx, "consumer_name = 'stock' AND message_key = '"+c.Key+"'")
		}}, stock)
		testkit.Must(t, err)
		for key, want := range map[string]inbox.Outcome{keys[0]: inbox.Duplicate, keys[1]: inbox.Duplicate, "sha256:new": inbox.Processed} {
			out, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: key}, func(context.Context) error { return nil })
			if out != want {
				t.Errorf("%.20s is %s, want %s: %v", key, out, want, err)
			}
		}
	})
}

func TestACallOnASharedTable(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	db.Config.Already = func(ctx context.Context, c inbox.Claim) (bool, error) {
		return new(sharedTable).finds(ctx, "message_key = '"+c.Key+"'")
	}
	testkit.Exec(t, db.Pool, "CREATE TABLE effects (n INTEGER PRIMARY KEY, line TEXT)")
	e := effects{App: open(t, db, service.InProcess, service.Config{Name: "shop", Logger: new(testkit.Log).Logger()}), t: t, db: db.Pool}
	testkit.Exec(t, db.Pool, insertRow("by hand", "old"))

	charged := service.Topic[Order]{Name: "charged"}
	service.HandleCall(e.App, ofOrder("charge"), charged, func(ctx context.Context, o Order) (Order, error) {
		if o.ID != "recorded" {
			return o, nil
		}
		c, _ := inbox.Current(ctx)
		return o, e.InTx(ctx, func(ctx context.Context) error {
			_, err := changes(ctx, e.DB(), insertRow(c.Consumer, c.Key))
			return err
		})
	}, calls.Config{MayRepeat: true}, service.Options{MaxAttempts: 1})
	service.Handle(e.App, charged, e.writes("charged"), service.Options{})
	start(t, e.App)

	for _, id := range []string{"old", "new", "recorded"} {
		publish(t, e.App, ofOrder("charge"), Order{ID: id})
	}
	testkit.Says(t, e.ends(1, "charged new"), "remove that INSERT")
}
