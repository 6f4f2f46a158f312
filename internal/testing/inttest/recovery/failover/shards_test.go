//go:build cluster

package failover

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

const shardsExample = "../../../../../examples/shards"

// shardedShop runs examples/shards. The tenant "acme" begins in the east, and "globex" in the west.
type shardedShop struct {
	t                *testing.T
	program, broker  string
	eastURL, westURL string
	east, west       *sql.DB
	channel          *amqp.Channel
	instances        []*member
	orders           int // of each tenant
}

func TestShards(t *testing.T) {
	server := testkit.Start(t, "postgres")
	s := newShardedShop(t, server.NewDatabase())

	for round := range *rounds {
		s.trade(time.Second)
		began := time.Now()
		stopped := make(chan struct{})
		go func() { defer close(stopped); server.Stop() }()
		s.trade(8 * time.Second)
		<-stopped
		s.expectAll(s.west, "globex")
		t.Logf("one shard stopped: the other's handlers %.1f s, relay %.1f s, plain client %.1f s",
			s.stall("packed", began), s.stall("shipped", began), s.stall("plain", began))

		if round == 0 { // a deployment during the outage
			s.deploy("acme="+s.eastURL, "globex="+s.westURL)
			s.trade(time.Second)
			s.expectAll(s.west, "globex")
		}

		server.Start()
		s.expectAll(s.east, "acme")
	}
	t.Logf("%d orders: 0 lost, 0 doubled", 2*s.orders)

	s.moveAcme()
}

func newShardedShop(t *testing.T, east string) *shardedShop {
	s := &shardedShop{t: t, eastURL: east, westURL: testkit.NewPostgresDatabase(t)}
	s.program, s.broker = filepath.Join(t.TempDir(), "shards"), testkit.NewVirtualHost(t)
	if out, err := exec.Command("go", "-C", shardsExample, "build", "-o", s.program).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	open := func(url string) *sql.DB {
		return testkit.Pool(t, "pgx", url)
	}
	s.east, s.west = open(s.eastURL), open(s.westURL)

	conn := testkit.Dial(t, s.broker)

	s.deploy("acme="+s.eastURL, "globex="+s.westURL)
	for _, topic := range []string{"acme.paid", "acme.packed", "globex.paid", "globex.packed"} {
		eventually(t, "the consumers of "+topic, func() error {
			var err error
			s.channel, err = conn.Channel()
			testkit.Must(t, err)
			queue, err := s.channel.QueueDeclarePassive("shop."+topic+"@orders", true, false, false, false, nil)
			if err == nil && queue.Consumers < 2 {
				return fmt.Errorf("there are %d", queue.Consumers)
			}
			return err
		})
	}

	return s
}

func (s *shardedShop) stop() {
	for _, p := range s.instances {
		p.stop()
	}
}

func (s *shardedShop) deploy(shards ...string) {
	s.stop()
	for range 2 {
		cmd := exec.Command(s.program, shards...)
		cmd.Env = append(os.Environ(), "AMQP_URL="+s.broker)
		s.instances = append(s.instances, spawn(s.t, "shards", cmd))
	}
}

func (s *shardedShop) publish(tenant string, id int) {
	msg := amqp.Publishing{Body: fmt.Appendf(nil, `{"id":%d}`, id)}
	testkit.Must(s.t, s.channel.Publish("orders", tenant+".paid", false, false, msg))
}

// trade publishes each order twice, and is also the plain client of the west.
func (s *shardedShop) trade(d time.Duration) {
	ctx, cancel := context.WithTimeout(s.t.Context(), d)
	defer cancel()

	for more := true; more; more = pause(ctx, plainInterval) {
		s.orders++
		for _, tenant := range []string{"acme", "globex", "acme", "globex"} {
			s.publish(tenant, s.orders)
		}
		_, err := s.west.Exec("INSERT INTO history VALUES ('', 0, 'plain')")
		testkit.Must(s.t, err)
	}
}

// stall returns the longest time between two rows of a step in the west, in seconds.
func (s *shardedShop) stall(step string, from time.Time) (seconds float64) {
	testkit.Must(s.t, s.west.QueryRow(`SELECT extract(epoch FROM max(gap)) FROM (
		SELECT at - lag(at, 1, $2::timestamptz) OVER (ORDER BY at) AS gap FROM history WHERE step = $1 AND at > $2) gaps`,
		step, from).Scan(&seconds))

	return seconds
}

func (s *shardedShop) expectAll(db *sql.DB, tenant string) { s.expect(db, tenant, 0) }

// expect waits for both steps of all orders after the given one. Any other row is a doubled effect.
func (s *shardedShop) expect(db *sql.DB, tenant string, after int) {
	eventually(s.t, "the orders of "+tenant, func() error {
		var rows, wanted int
		err := db.QueryRow(`SELECT count(*), count(DISTINCT (order_id, step)) FILTER (WHERE order_id > $2)
			FROM history WHERE tenant = $1`, tenant, after).Scan(&rows, &wanted)
		if rows > wanted {
			s.t.Fatalf("%d effects of %s are doubled", rows-wanted, tenant)
		}
		if lost := 2*(s.orders-after) - wanted; err == nil && lost > 0 {
			return fmt.Errorf("%d effects are lost", lost)
		}
		return err
	})
}

// moveAcme follows "Move a tenant" in examples/shards/main.go, and then resends all earlier orders.
func (s *shardedShop) moveAcme() {
	t := s.t
	setPaused := func(db *sql.DB, consumer string, paused bool) {
		box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
		testkit.Must(t, err)
		_, err = box.Change(t.Context(), consumer, inbox.Change{Paused: &paused}, inbox.Note{Who: "ada", Why: "move"})
		testkit.Must(t, err)
	}
	addCall := func(db *sql.DB, consumer string) {
		_, err := db.Exec(`INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, searchable,
			until_at, ahead, state) VALUES ($1, 'key', '', 'call', 1, false, now(), 0, 'uncertain')`, consumer)
		testkit.Must(t, err)
	}

	var consumers string
	testkit.Must(t, s.east.QueryRow("SELECT string_agg(name, ',') FROM sekali_consumers").Scan(&consumers))
	addCall(s.west, "another") // takes an ID that the east uses, too
	s.stop()

	for consumer := range strings.SplitSeq(consumers, ",") {
		run := func() ([]byte, error) {
			return exec.Command(shardsExample+"/copy-consumer", consumer, s.eastURL, s.westURL).CombinedOutput()
		}
		if out, err := run(); err == nil || !strings.Contains(string(out), "is not paused") {
			t.Fatalf("without a pause: %v\n%s", err, out)
		}

		addCall(s.east, consumer)
		setPaused(s.east, consumer, true)
		if out, err := run(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		testkit.Must(t, s.west.QueryRow("SELECT id FROM sekali_calls WHERE consumer = $1", consumer).Scan(new(int)))
		setPaused(s.west, consumer, false)
	}

	moved := s.orders
	for id := range moved {
		s.publish("acme", id+1)
	}
	s.deploy("acme,globex=" + s.westURL)
	s.trade(time.Second)
	s.expect(s.west, "acme", moved)
	s.expectAll(s.west, "globex")
	t.Logf("after the move, none of %d resent orders took effect again", moved)
}
