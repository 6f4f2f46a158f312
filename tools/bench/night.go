package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func init() {
	commands["night"] = command{"let services fail in many ways, for an operator who tries the sekali command", night}
	commands["night-worker"] = command{"", nightWorker}
}

// Queues of the night. Each one has a service of the same name.
var nightQueues = []string{"stock", "mail", "invoices", "shipping", "audit"}

// bug returns the bug that order n meets in a service, and its error.
func bug(queue string, n int) (name string, err error) {
	switch {
	case queue == "stock" && n%3 == 0:
		return "price", inbox.Permanent(fmt.Errorf("order %d: item-%d has no price", n, n%100))
	case queue == "stock" && n%20 == 5:
		return "catalogue", inbox.Permanent(fmt.Errorf("item-%d is not in the catalogue", n%100))
	case queue == "mail":
		return "template", inbox.Permanent(errors.New("template order_confirmed: there is no field Total"))
	case queue == "shipping" && n%4 == 0:
		return "carrier", errors.New("POST https://carrier.example/labels: 503 Service Unavailable")
	}
	return "", nil
}

// nightInput says what night reads from its standard input.
const nightInput = `  price, catalogue, template or carrier   deploys the fix of that bug
  audit                                   starts that process again
  end                                     checks that no order is lost or doubled, and ends
Ctrl-C ends the night without the check.`

// night makes two waves of orders. After the first one, bugs are deployed,
// an operator pauses a consumer, a service ends, and the database is away for some seconds.
func night(ctx context.Context, t *tool) {
	orders := t.flags.Int("orders", 20_000, "orders, of which about a quarter become dead letters")
	t.flags.Usage = func() {
		fmt.Fprintln(os.Stderr, "It prints how to reach the servers. Then it waits for these lines:\n"+nightInput)
		t.flags.PrintDefaults()
	}
	t.parse()

	broker, database := testkit.NewVirtualHost(t), testkit.NewPostgresDatabase(t)
	db, err := stores["pginbox"].open(database)
	t.must(err)
	t.Cleanup(func() { db.Close() })
	t.must(errors.Join(pginbox.Migrate(ctx, db, pginbox.Config{}), dlq.Migrate(ctx, db)))
	_, err = db.ExecContext(ctx, "CREATE TABLE effects (n INTEGER NOT NULL); CREATE TABLE bugs (name TEXT PRIMARY KEY)")
	t.must(err)
	box, _, err := openLetters(ctx, database, "night")
	t.must(err)

	log, err := os.CreateTemp("", "night-*.log")
	t.must(err)
	t.Cleanup(func() { _ = log.Close() })
	running := make(map[string]*child)
	for _, queue := range nightQueues {
		running[queue], err = start(log, "night-worker", broker, database, queue)
		t.must(err)
	}
	kill := func(name string) { _ = running[name].Process.Kill(); _ = running[name].Wait() }
	killAll := func() {
		for name := range running {
			kill(name)
		}
	}
	t.Cleanup(killAll)

	conn, err := rabbit.NewConnection(broker, rabbit.ConnectionConfig{Logger: silent})
	t.must(err)
	t.Cleanup(func() { _ = conn.Close() })
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
	t.must(err)
	wave := func(from, to int) {
		messages := make(map[string][]*message.Message)
		for n := from; n < to; n++ {
			queue := nightQueues[n%len(nightQueues)]
			messages[queue] = append(messages[queue], nightOrder(queue, n)...)
		}
		for queue, all := range messages {
			t.must(errors.Join(pub.PublishEach(ctx, queue, all...)...))
		}
	}
	settled := func(queues ...string) {
		if !wait(ctx, 5*time.Minute, func() bool {
			for _, queue := range queues {
				if d, err := conn.Depth(ctx, queue); err != nil || d.Waiting > 0 {
					return false
				}
			}
			return true
		}) {
			t.must(context.Cause(ctx))
			t.Fatalf("the orders in %q are not handled after 5 minutes; see %s", queues, log.Name())
		}
	}

	wave(0, *orders/2)
	settled(nightQueues...)
	_, err = db.ExecContext(ctx, "INSERT INTO bugs VALUES ('price'), ('catalogue'), ('template'), ('carrier')")
	t.must(err)
	wave(*orders/2, *orders*3/4)
	settled("stock")
	kill("audit")
	outage(ctx, t, database)
	paused := true
	_, err = box.Change(ctx, "invoices", inbox.Change{Paused: &paused}, inbox.Note{Who: "ben", Why: "the tax rate is wrong"})
	t.must(err)
	wave(*orders*3/4, *orders)
	settled("stock")

	fmt.Printf(`export SEKALI_INBOX='shop=%s'
export SEKALI_AMQP_URL='%s'
The services log to %s. Type one of these:
%s
`, database, broker, log.Name(), nightInput)
	lines := make(chan string)
	go func() { // the end of the input changes nothing
		for in := bufio.NewScanner(os.Stdin); in.Scan(); {
			lines <- in.Text()
		}
	}()
	for name := ""; name != "end"; {
		select {
		case name = <-lines:
		case <-ctx.Done():
			t.must(context.Cause(ctx))
		}
		if running[name] != nil {
			kill(name)
			running[name], err = start(log, "night-worker", broker, database, name)
		} else {
			_, err = db.ExecContext(ctx, "DELETE FROM bugs WHERE name = $1", name)
		}
		t.must(err)
	}
	killAll()

	open := read(t, db, "SELECT "+orderIn("body")+", count(*) FROM sekali_dead_letters WHERE state NOT IN ('sent', 'resolved') GROUP BY 1")
	t.add("dead letters that are open", float64(len(open)), "")
	effects := read(t, db, "SELECT n, count(*) FROM effects GROUP BY n")
	maps.Copy(open, read(t, db, "SELECT "+orderIn("payload")+", count(*) FROM sekali_queued GROUP BY 1")) // retries
	queued := 0
	wait(ctx, 10*time.Second, func() bool { // the messages of killed processes return to their queues
		queued += drain(t, broker, open)
		for n := range *orders {
			if effects[n]+open[n] == 0 {
				return false
			}
		}
		return true
	})
	t.add("messages in queues", float64(queued), "")
	t.check(*orders, effects, func(n int) (least, most int) {
		if open[n] > 0 {
			return 0, 1
		}
		return 1, 1
	})
}

// orderIn returns the SQL for the number of the order whose body is in a column.
func orderIn(column string) string {
	return `substring(convert_from(` + column + `, 'UTF8') FROM '"n":([0-9]+)')::int`
}

// nightOrder returns the messages of one order. Some producers are broken.
func nightOrder(queue string, n int) []*message.Message {
	key, body := fmt.Sprintf("order-%d", n), fmt.Sprintf(`{"n":%d,"customer":"customer-%d"}`, n, n%1000)
	if queue == "invoices" {
		switch n / len(nightQueues) % 40 {
		case 1: // no key
			return []*message.Message{message.NewMessage("", []byte(body))}
		case 2: // the key of another order
			key = fmt.Sprintf("order-%d", n-2*len(nightQueues))
		case 3: // a body that is cut off, with a sequence that changes the title of a terminal
			body = fmt.Sprintf("{\"n\":%d,\"customer\":\"\x1b]0;owned\a", n)
		}
	}
	m := message.NewMessage(key, []byte(body))
	if n%10 == 0 {
		return []*message.Message{m, m.Copy()}
	}
	return []*message.Message{m}
}

// outage refuses all connections to the database for some seconds.
func outage(ctx context.Context, t *tool, database string) {
	server, err := stores["pginbox"].open(testkit.Postgres(t))
	t.must(err)
	defer server.Close()
	name := regexp.MustCompile(`/(\w+)(\?|$)`).FindStringSubmatch(database)[1]
	_, err = server.ExecContext(ctx, "ALTER DATABASE "+name+" ALLOW_CONNECTIONS false")
	t.must(err)
	_, err = server.ExecContext(ctx, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = $1", name)
	t.must(err)
	wait(ctx, 3*time.Second, func() bool { return false })
	_, err = server.ExecContext(ctx, "ALTER DATABASE "+name+" ALLOW_CONNECTIONS true")
	t.must(err)
}

// drain takes all messages out of the queues, notes their orders, and counts them.
func drain(t *tool, broker string, orders map[int]int) (messages int) {
	conn, err := amqp.Dial(broker)
	t.must(err)
	defer conn.Close()
	ch, err := conn.Channel()
	t.must(err)
	for _, queue := range nightQueues {
		for _, name := range []string{queue, rabbit.DeadLetterQueue(queue)} {
			for {
				d, ok, err := ch.Get(name, true)
				t.must(err)
				if !ok {
					break
				}
				messages++
				if found := regexp.MustCompile(`"n":(\d+)`).FindSubmatch(d.Body); found != nil {
					n, _ := strconv.Atoi(string(found[1])) // only digits
					orders[n]++
				}
			}
		}
	}
	return messages
}

// nightWorker is the process of a service.
func nightWorker(ctx context.Context, t *tool) {
	broker, database, queue := os.Args[2], os.Args[3], os.Args[4]
	db, err := work{Database: database, store: stores[onPQ]}.openSQL()
	t.must(err)
	config := service.Config{Name: queue, Migrate: true, Concurrency: 8}
	svc, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), broker, config)
	t.must(err)
	t.Cleanup(func() { _ = svc.Close() })

	service.Handle(svc, service.Topic[event]{Name: queue}, func(ctx context.Context, e event) error {
		const unlessBug = "INSERT INTO effects SELECT $1 WHERE NOT EXISTS (SELECT FROM bugs WHERE name = $2)"
		name, failure := bug(queue, e.N)
		done, err := svc.DB().ExecContext(ctx, unlessBug, e.N, name)
		if err != nil {
			return err
		}
		if rows, err := done.RowsAffected(); err != nil || rows == 1 {
			return err
		}
		return failure
	}, service.Options{})
	t.must(svc.Run(ctx))
}
