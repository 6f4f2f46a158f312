package calls_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

func TestSQLiteDoesNotScanTheLedger(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	var file string
	testkit.Must(t, r.db.QueryRow("SELECT file FROM pragma_database_list WHERE name = 'main'").Scan(&file))
	pool := testkit.Record(t, "sqlite", sqliteinbox.DSN(file))
	var err error
	r.ledger, err = calls.Open(t.Context(), pool.DB)
	testkit.Must(t, err)
	box := r.process(calls.Config{})

	list := func(f calls.Filter) func() error {
		return func() error { _, err := r.ledger.List(t.Context(), f); return err }
	}
	for name, use := range map[string]func() error{
		"count":          func() error { _, err := r.ledger.CountUncertain(t.Context()); return err },
		"list a key":     list(calls.Filter{Key: "order-1"}),
		"list open":      list(calls.Filter{State: "open"}),
		"list uncertain": list(calls.Filter{State: "uncertain"}),
		"list made":      list(calls.Filter{State: "made"}),
		"retry with an alias": func() error {
			ctx := keyalias.WithKeys(t.Context(), keyalias.Keys{Key: "order-1", Alias: "message-1"})
			claim, busy := inbox.Claim{Consumer: consumer, Key: "order-1"}, errors.New("busy")
			if _, err := box.Do(ctx, claim, func(context.Context) error { return calls.NotMade(busy) }); !errors.Is(err, busy) {
				t.Fatalf("the first attempt: %v", err)
			}
			_, err := box.Do(ctx, claim, func(context.Context) error { return nil })
			return err
		},
	} {
		reads := 0
		for query, steps := range pool.Plans(t, func() { testkit.Must(t, use()) }) {
			for _, step := range steps {
				if !strings.Contains(step, "sekali_calls") {
					continue
				}
				if reads++; !strings.Contains(step, "=?") {
					t.Errorf("%s: %s, for %s", name, step, query)
				}
			}
		}
		if reads == 0 {
			t.Errorf("%s: no query was recorded", name)
		}
	}
}

func TestListFindsEachState(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		r := newRig(t, database, courier.Config{})
		r.settle(r.process(calls.Config{}), "order-1", inbox.Processed)

		states := []string{"open", "uncertain", "made", "done"}
		for _, stored := range states {
			testkit.Exec(t, r.db, "UPDATE sekali_calls SET state = '"+stored+"'")
			for _, asked := range states {
				found, err := r.ledger.List(t.Context(), calls.Filter{State: asked})
				testkit.Must(t, err)
				if (len(found) == 1) != (asked == stored) {
					t.Errorf("the call is %s, and %d are listed as %s", stored, len(found), asked)
				}
			}
		}
	})
}

// Monitoring counts the uncertain calls. That must cost the same, however many are done.
func BenchmarkCountUncertain(b *testing.B) {
	for _, done := range []string{"1", "200000"} {
		b.Run("done="+done, func(b *testing.B) {
			r := newRig(b, "sqlite", courier.Config{})
			testkit.Exec(b, r.db, "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < "+done+") "+
				"INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, searchable, until_at, ahead, state) "+
				"SELECT 'c', i, x'', i, 1, 0, 0, 0, 'done' FROM n")
			for b.Loop() {
				_, err := r.ledger.CountUncertain(b.Context())
				testkit.Must(b, err)
			}
		})
	}
}
