//go:build cluster

package failover

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/go-sql-driver/mysql"
	"golang.org/x/sync/errgroup"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// Galera's locks hold on one node only, and each node hands out IDs by itself.
func TestGaleraWritersAtOnce(t *testing.T) {
	nodes, ctx := startGalera(t), t.Context()
	config := mysqlinbox.Config{Config: inbox.Config{Service: "shop"}}

	open := func(parameters string) (pools []*sql.DB) {
		for _, n := range nodes {
			pools = append(pools, testkit.Pool(t, "mysql", galeraDSN(n.client)+parameters))
		}
		return pools
	}
	pools, causal := open(""), open("?wsrep_sync_wait=7")
	everywhere := func(t *testing.T, do func(node int) error) {
		var group errgroup.Group
		for node := range nodes {
			group.Go(func() error { return do(node) })
		}
		testkit.Must(t, group.Wait())
	}

	t.Run("migrate", func(t *testing.T) {
		everywhere(t, func(node int) error {
			db := pools[node]
			return errors.Join(mysqlinbox.Migrate(ctx, db, config),
				outbox.Migrate(ctx, db), calls.Migrate(ctx, db), dlq.Migrate(ctx, db))
		})
	})

	t.Run("an interrupted migration is repeated only on Galera", func(t *testing.T) {
		for galera, dsn := range map[bool]string{true: galeraDSN(nodes[0].client), false: testkit.NewMariaDBDatabase(t)} {
			pool, interrupted := faultdb.Open(t, "mysql", dsn), false
			pool.Set(faultdb.Faults{Statement: func(_ context.Context, text string) error {
				if interrupted || !strings.Contains(text, "CREATE TABLE") {
					return nil
				}
				interrupted = true
				return &mysql.MySQLError{Number: 1317}
			}})
			if err := endpoint.Migrate(ctx, pool.DB); !interrupted || (err == nil) != galera {
				t.Errorf("Galera %t, interrupted %t: %v", galera, interrupted, err)
			}
		}
	})

	t.Run("one key takes effect once", func(t *testing.T) {
		_, err := pools[0].Exec("CREATE TABLE effects (n SERIAL PRIMARY KEY, step TEXT, id INT)")
		testkit.Must(t, err)
		boxes := make([]*inbox.Inbox, len(nodes))
		everywhere(t, func(node int) (err error) {
			boxes[node], err = mysqlinbox.Open(ctx, pools[node], config)
			return err
		})

		for i := range 20 {
			everywhere(t, func(node int) error {
				return boxes[node].Register(ctx, inbox.Consumer{Name: fmt.Sprint("shop", i)})
			})
		}

		const keys = 200
		for id := range keys {
			handle := func(ctx context.Context) error {
				tx, err := inbox.Tx(ctx)
				if err == nil {
					_, err = tx.ExecContext(ctx, fmt.Sprintf(insertEffect, "paid", id))
				}
				return err
			}
			everywhere(t, func(node int) (err error) {
				for range 20 { // redeliveries
					if _, err = boxes[node].Do(ctx, inbox.Claim{Consumer: "shop0", Key: fmt.Sprint("k", id)}, handle); err == nil {
						break
					}
				}
				return err
			})
		}

		var rows, distinct int
		testkit.Must(t, causal[0].QueryRow("SELECT COUNT(*), COUNT(DISTINCT id) FROM effects").Scan(&rows, &distinct))
		if rows != keys || distinct != keys {
			t.Errorf("%d lost, %d doubled", keys-distinct, rows-distinct)
		}
	})

	t.Run("wsrep_sync_wait keeps the order of the outbox", func(t *testing.T) {
		t.Logf("without it, %d of 600 messages are out of order", galeraInversions(t, pools, causal[0], "default"))
		if n := galeraInversions(t, causal, causal[0], "causal"); n > 0 {
			t.Errorf("%d messages are out of order", n)
		}
	})
}

// galeraInversions commits one message after the other on changing nodes. It counts those that the relay, which
// follows the IDs, would send before their predecessor.
func galeraInversions(t *testing.T, pools []*sql.DB, reader *sql.DB, topic string) (n int) {
	out, err := outbox.Open(t.Context(), pools[0], outbox.Config{})
	testkit.Must(t, err)

	pools = slices.Concat(pools, pools[1:2]) // back and forth
	for i := range 600 {
		tx, err := pools[i%len(pools)].Begin()
		testkit.Must(t, err)
		testkit.Must(t, out.In(tx).Publish(topic, message.NewMessage(fmt.Sprintf("%s-%03d", topic, i), []byte("{}"))))
		testkit.Must(t, tx.Commit())
	}

	testkit.Must(t, reader.QueryRow(`SELECT SUM(id < previous) FROM (
		SELECT id, LAG(id) OVER (ORDER BY uuid) AS previous FROM sekali_outbox WHERE topic = ?) pairs`, topic).Scan(&n))

	return n
}
