package returns

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

const (
	orders      = "orders"
	deadLetters = "orders.dlq"
)

// shop is a team's queues and database. Its programs reach both through proxies.
type shop struct {
	*testing.T

	broker string
	tap    *testkit.Tap
	raw    *amqp.Channel
	proxy  *faultproxy.Proxy
	dsn    string  // through the proxy
	books  *sql.DB // direct
	admin  *inbox.Inbox
	log    *testkit.Log

	arguments   amqp.Table // of the queues
	death       string     // the reason that the dead letters have
	concurrency int
	inBatches   bool // which promise no order
	noDeclare   bool
}

func newShop(t *testing.T) *shop { return newShopAt(t, testkit.NewVirtualHost(t), nil) }

func versionOf(t *testing.T, broker string) string {
	return testkit.Dial(t, broker).Properties["version"].(string)
}

func newShopAt(t *testing.T, broker string, moreArgs amqp.Table) *shop {
	return newShopOn(t, broker, testinbox.NewServiceSource(t, "postgres"), moreArgs)
}

func newShopOn(t *testing.T, broker, dsn string, moreArgs amqp.Table) *shop {
	s := &shop{T: t, broker: broker, tap: testkit.NewTap(t, broker), log: &testkit.Log{}, concurrency: 1}
	s.death = "rejected"
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log:\n%.6000s", s.log)
		}
	})

	args := amqp.Table{"x-queue-type": "quorum"}
	maps.Copy(args, moreArgs)
	if versionOf(t, broker) < "4" {
		args["x-delivery-limit"] = 20
	}
	s.arguments = args
	s.raw = testkit.Channel(t, broker)
	s.must(s.raw.Confirm(false))
	testkit.Declare(t, s.raw, args, orders, deadLetters)

	s.books = testkit.Pool(t, "postgres", dsn)
	s.exec("CREATE TABLE effects (seq SERIAL, n INT)")
	s.must(pginbox.Migrate(t.Context(), s.books, pginbox.Config{}))
	s.must(dlq.Migrate(t.Context(), s.books))
	var err error
	s.admin, err = s.openInbox(t.Context(), s.books)
	s.must(err)

	u, err := url.Parse(dsn)
	s.must(err)
	s.proxy = faultproxy.New(t, u.Host)
	u.Host = s.proxy.Addr()
	s.dsn = u.String()
	return s
}

func (s *shop) must(err error)        { s.Helper(); testkit.Must(s, err) }
func (s *shop) exec(statement string) { s.Helper(); testkit.Exec(s, s.books, statement) }

func (s *shop) openInbox(ctx context.Context, db *sql.DB) (*inbox.Inbox, error) {
	return pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop", Logger: s.log.Logger()}})
}

// longOnly skips a costly case of asApplication, whose mechanism the cases of asService cover.
func longOnly(t *testing.T, name string) {
	if strings.HasPrefix(name, "watermill") && testkit.Size(true, false) {
		t.Skip("it needs the tag long")
	}
}

// shorten changes a limit of package letter for a test that is not parallel.
func shorten(t *testing.T, limit *time.Duration) {
	was := *limit
	*limit = 300 * time.Millisecond
	t.Cleanup(func() { *limit = was })
}

// send publishes the numbers 1 to n. In the dead letter queue, they look as if the broker had put them there.
func (s *shop) send(queue string, n int) {
	for i := 1; i <= n; i++ {
		s.sendNumber(queue, i)
	}
}

func (s *shop) sendNumber(queue string, n int) {
	p := amqp.Publishing{MessageId: fmt.Sprint(queue, n), DeliveryMode: amqp.Persistent, Body: []byte(strconv.Itoa(n))}
	p.Headers = amqp.Table{"lane": strconv.Itoa(laneOf(n))}
	if queue == deadLetters {
		death := amqp.Table{"queue": orders, "reason": "rejected", "count": int64(1), "time": time.Now(),
			"exchange": "", "routing-keys": []any{orders}}
		p.Headers = amqp.Table{"x-death": []any{death}}
	}
	confirm, err := s.raw.PublishWithDeferredConfirm("", queue, true, false, p)
	s.must(err)
	if !confirm.Wait() {
		s.Fatal("the broker refused a message")
	}
}

func (s *shop) queue(name string) amqp.Queue {
	q, err := s.raw.QueueDeclarePassive(name, true, false, false, false, nil)
	s.must(err)
	return q
}

// returnAll takes the n messages of a queue and closes the channel, so many times. The broker counts each as a delivery.
func (s *shop) returnAll(queue string, n, times int) {
	conn := testkit.Dial(s, s.broker)
	for range times {
		ch, err := conn.Channel()
		s.must(err)
		s.must(ch.Qos(n, 0, false))
		deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
		s.must(err)
		for range n {
			select {
			case <-deliveries:
			case <-time.After(testkit.Patience):
				s.Fatalf("%s has fewer than %d messages", queue, n)
			}
		}
		s.must(ch.Close())
	}
}

// replaceQueue declares the work queue anew. Without arguments, it leaves that to the service.
func (s *shop) replaceQueue(args amqp.Table) {
	_, err := s.raw.QueueDelete(orders, false, false, false)
	s.must(err)

	s.arguments = args
	s.noDeclare = args != nil
	if args != nil {
		testkit.Declare(s, s.raw, args, orders)
	}
}

func (s *shop) setPause(paused bool) {
	_, err := s.admin.Change(s.Context(), orders, inbox.Change{Paused: &paused}, inbox.Note{Who: "test", Why: "a repair"})
	s.must(err)
}

// effects returns the booked numbers in their order.
func (s *shop) effects() (numbers []int64) {
	s.must(s.books.QueryRow("SELECT array_agg(n ORDER BY seq) FROM effects").Scan(pq.Array(&numbers)))
	return numbers
}

// wantAll waits until each of the n messages of a queue is one effect, or one letter with the reason of its death.
func (s *shop) wantAll(queue string, n int) {
	s.Helper()
	query := "SELECT count(*), count(DISTINCT n) FROM effects"
	if queue == deadLetters {
		query = "SELECT count(*), count(*) FILTER (WHERE reason = '" + s.death + "') FROM sekali_dead_letters"
	}

	var rows, right int
	testkit.Poll(testkit.Patience, func() bool {
		s.must(s.books.QueryRow(query).Scan(&rows, &right))
		return rows >= n && s.queue(queue).Messages == 0
	})
	s.Logf("%s: %d of %d arrived, after %d redeliveries", queue, right, n, s.tap.Redeliveries.Load())
	if rows != n || right != n {
		s.Errorf("%s: %d rows, of which %d are right, want %d", queue, rows, right, n)
	}
}

func (s *shop) wantOrder() {
	s.Helper()
	if got := s.effects(); !slices.IsSorted(got) {
		s.Errorf("the messages ran as %v", got)
	}
}

func (s *shop) wantReturns(most int) {
	s.Helper()
	if got := int(s.tap.Redeliveries.Load()); got > most {
		s.Errorf("%d redeliveries, want at most %d", got, most)
	}
}

// A trouble keeps a shop from working until end is called.
type trouble func(s *shop) (end func())

func pause(s *shop) func() {
	s.setPause(true)
	return func() { s.setPause(false) }
}

func outage(s *shop) func() {
	s.proxy.Down()
	return s.proxy.Up
}

// readOnly is an outage in which reads succeed, as after a failover to a replica.
func readOnly(s *shop) func() {
	conn, err := s.books.Conn(s.Context()) // it stays writable
	s.must(err)
	set := func(value string) {
		_, err := conn.ExecContext(s.Context(), `DO $$ BEGIN EXECUTE format(
			'ALTER DATABASE %I SET default_transaction_read_only = `+value+`', current_database()); END $$`)
		s.must(err)
		s.proxy.Cut()
	}

	set("on")
	return func() {
		set("off")
		s.must(conn.Close())
	}
}

// badDeploy lets programs start, and fails their writes. Only a message shows when it has ended.
func badDeploy(s *shop) func() {
	s.exec("ALTER TABLE effects RENAME TO hidden")
	return func() { s.exec("ALTER TABLE hidden RENAME TO effects") }
}

// fullDisk lets programs start, and fails the storing of dead letters.
func fullDisk(s *shop) func() {
	s.exec(`CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE disk_full; END $$`)
	s.exec("CREATE TRIGGER refuse AFTER INSERT ON sekali_dead_letters FOR EACH ROW EXECUTE FUNCTION refuse()")
	return func() { s.exec("DROP FUNCTION refuse CASCADE") }
}
