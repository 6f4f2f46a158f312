//go:build cluster

package failover

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const asLaneInstance process.Role[instance] = "lanes"

const (
	laneKeys = 20
	// The reader has eventsHeld when a node fails, and eventsLater are sent while the node is gone.
	eventsHeld, eventsLater = 100, 240
)

// keyedEvent has its position in the body, where only the test reads it.
type keyedEvent struct {
	Key      string `json:"key"`
	Position int    `json:"position"`
}

var keyedEvents = service.Topic[keyedEvent]{Name: "orders.events"}

// serveLanes has a queue that Sekali declares, which is a quorum queue with a single active consumer. Every seventh event
// fails once.
func serveLanes(ctx context.Context, in instance) error {
	db, err := sql.Open("postgres", in.Database)
	if err != nil {
		return err
	}
	defer db.Close()

	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Concurrency: 8}
	config.Router.Stack.Delays = []time.Duration{300 * time.Millisecond}
	config.Router.Stack.MaxAttempts = 1000
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), in.Broker, config)
	if err != nil {
		return err
	}
	defer app.Close()

	service.Handle(app, keyedEvents, func(ctx context.Context, e keyedEvent) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO effects (key, position) VALUES ($1, $2)", e.Key, e.Position)
		if err == nil && e.Position%7 == 0 && inbox.Attempt(ctx) == 1 {
			return errors.New("the warehouse is closed")
		}
		return err
	}, service.Options{Lane: "json:/key"})

	return app.Run(ctx)
}

// laneCluster is a service with Options.Lane on three nodes.
type laneCluster struct {
	t     *testing.T
	db    *sql.DB
	nodes []*rabbitNode
	sent  int
}

// Each node fails in turn, so the queue loses its leader, and the reader the node that it is connected to.
func TestLanesKeepTheirOrderThroughTheLossOfANode(t *testing.T) {
	database := testkit.NewPostgresDatabase(t)
	c := &laneCluster{t: t, db: testkit.Pool(t, "postgres", database), nodes: startRabbitMQ(t, t.TempDir())}
	testkit.Exec(t, c.db, "CREATE TABLE effects (seq SERIAL, key TEXT, position INT)")

	for i := range 2 {
		in := instance{Database: database, Broker: urlOf(slices.Concat(c.nodes[i:], c.nodes[:i]))}
		spawn(t, fmt.Sprint("instance", i), asLaneInstance.Command(t, in))
		c.awaitQueue()
	}

	for _, n := range c.nodes {
		c.lose(n, "killed", n.Kill)
		n.launch()
		c.awaitReplicas(n)
	}
	for _, n := range c.nodes {
		c.lose(n, "frozen", n.freeze)
		n.thaw()
		c.awaitReplicas(n)
	}

	// These follow the copies that a thawed node may still bring.
	c.send(c.nodes, laneKeys)
	c.awaitEffects()
	c.checkEffects()
}

func urlOf(nodes []*rabbitNode) string {
	var hosts []string
	for _, n := range nodes {
		hosts = append(hosts, "127.0.0.1:"+n.amqp)
	}

	return "amqp://guest:guest@" + strings.Join(hosts, ",") + "/"
}

func (c *laneCluster) awaitQueue() {
	var queue struct {
		Arguments map[string]any `json:"arguments"`
	}
	eventually(c.t, "the queue", func() error {
		return c.nodes[0].api(http.MethodGet, "queues/%2F/"+keyedEvents.Name+"?disable_stats=true", "", &queue)
	})

	if queue.Arguments[amqp.SingleActiveConsumerArg] != true || queue.Arguments["x-queue-type"] != "quorum" {
		c.t.Fatalf("the queue has the arguments %v", queue.Arguments)
	}
}

// awaitReplicas returns when a node is back, and the queue can lose any other.
func (c *laneCluster) awaitReplicas(back *rabbitNode) {
	back.joined()
	for _, n := range c.nodes {
		eventually(c.t, "a quorum without "+n.name, func() error {
			return n.api(http.MethodGet, "health/checks/node-is-quorum-critical", "", nil)
		})
	}
}

// lose makes a node fail while the reader has unacknowledged events of each key. All events must take effect without it.
func (c *laneCluster) lose(n *rabbitNode, how string, fail func()) {
	lock, err := c.db.BeginTx(c.t.Context(), nil)
	testkit.Must(c.t, err)
	_, err = lock.Exec("LOCK TABLE effects")
	testkit.Must(c.t, err)

	c.send(c.nodes, eventsHeld)
	eventually(c.t, "a handler that waits for the table", func() error {
		if testkit.Count(c.t, c.db, "SELECT count(*) FROM pg_locks WHERE relation = 'effects'::regclass AND NOT granted") == 0 {
			return errors.New("none waits")
		}
		return nil
	})

	fail()
	began := time.Now()
	others := slices.DeleteFunc(slices.Clone(c.nodes), func(other *rabbitNode) bool { return other == n })
	c.send(others, eventsLater)
	accepted := time.Since(began)
	testkit.Must(c.t, lock.Rollback())

	c.awaitEffects()
	c.t.Logf("%s %s: the broker has the later events after %.0f s, and all have taken effect after %.0f s",
		n.name, how, accepted.Seconds(), time.Since(began).Seconds())
	c.checkEffects()
}

// send publishes each event only after the previous one is confirmed. After an error, it goes on at the next node.
func (c *laneCluster) send(nodes []*rabbitNode, n int) {
	last := c.sent + n
	next := 0
	eventually(c.t, "the confirms", func() error {
		next++
		return c.sendThrough(nodes[next%len(nodes)], last)
	})
}

func (c *laneCluster) sendThrough(node *rabbitNode, last int) error {
	conn, err := amqp.DialConfig(urlOf([]*rabbitNode{node}), amqp.Config{Dial: amqp.DefaultDial(plainTimeout)})
	if err != nil {
		return err
	}
	hangUp := func() { conn.CloseDeadline(time.Now()) }
	defer hangUp()
	watchdog := time.AfterFunc(plainTimeout, hangUp)
	defer watchdog.Stop()

	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}

	for c.sent < last {
		watchdog.Reset(plainTimeout)
		if err := publishKeyed(ch, c.sent+1); err != nil {
			return err
		}
		c.sent++
	}

	return nil
}

// publishKeyed sends every third event twice.
func publishKeyed(ch *amqp.Channel, position int) error {
	copies := 1
	if position%3 == 0 {
		copies = 2
	}

	body := fmt.Appendf(nil, `{"key":"order-%d","position":%d}`, position%laneKeys, position)
	for range copies {
		msg := amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: fmt.Sprint("event-", position), Body: body}
		confirm, err := ch.PublishWithDeferredConfirm("", keyedEvents.Name, false, false, msg)
		if err != nil {
			return err
		}
		if !confirm.Wait() {
			return fmt.Errorf("event %d is not confirmed", position)
		}
	}

	return nil
}

func (c *laneCluster) awaitEffects() {
	eventually(c.t, "the effects", func() error {
		if n := testkit.Count(c.t, c.db, "SELECT count(DISTINCT position) FROM effects"); n < c.sent {
			return fmt.Errorf("%d of %d events have taken effect", n, c.sent)
		}
		return nil
	})
}

// checkEffects wants each key to have had each of its events once, and in order.
func (c *laneCluster) checkEffects() {
	const steps = "SELECT position - lag(position) OVER (PARTITION BY key ORDER BY seq) AS step FROM effects"
	wrong := testkit.Count(c.t, c.db, "SELECT count(*) FROM ("+steps+") s WHERE step <> $1", laneKeys)
	effects := testkit.Count(c.t, c.db, "SELECT count(*) FROM effects")
	if wrong > 0 || effects != c.sent {
		c.t.Fatalf("%d events have %d effects, of which %d do not follow the previous event of their key", c.sent, effects, wrong)
	}
}
