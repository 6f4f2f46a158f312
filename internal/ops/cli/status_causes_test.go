package cli

import (
	"html"
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// refusingAddress returns a port of this machine on which nothing listens.
func refusingAddress(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	defer listener.Close()

	return listener.Addr().String()
}

// overviewAndMetrics starts a console, so that nothing comes from an earlier reading.
func (c caller) overviewAndMetrics() string {
	c.t.Helper()
	ada := c.asOperator("ada")

	var metrics string
	testkit.Until(c.t, "the first reading has ended", func() bool {
		metrics = ada.sees("metrics", http.StatusOK)
		return !strings.Contains(metrics, string(system.TheHealth))
	})

	return html.UnescapeString(ada.sees("", http.StatusOK)) + metrics
}

func TestARefusedBrokerIsReportedWithAndWithoutTheDatabase(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders.stock")
	broker := "SEKALI_AMQP_URL=amqp://" + refusingAddress(t) + "/"

	for name, c := range map[string]caller{
		"the database runs":     s.with(broker),
		"the database has gone": {env: []string{broker, "SEKALI_INBOX=postgres://" + refusingAddress(t) + "/shop"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.t = t
			want := []string{"the broker is unreachable", "!locks"}
			wantsProse(t, c.call("status").wants(exitFailed).both, want...)

			out, stop := c.watch("--json")
			testkit.Until(t, "a round has ended", func() bool { return strings.Contains(out.String(), `"headline"`) })
			stop()
			wantsProse(t, out.String(), want...)

			wantsProse(t, c.overviewAndMetrics(), append(want, `part="the broker"`)...)
		})
	}
}

func TestAReadOnlyDatabaseIsNoReasonToStartAService(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newShop(t, places[1])
	l := newLaneShop(s, testkit.NewVirtualHost(t))
	l.options.Lane = ""
	stop := l.start()
	database, err := url.Parse(s.dsn)
	testkit.Must(t, err)

	conn, err := s.db.Conn(t.Context())
	testkit.Must(t, err)
	defer conn.Close()
	_, err = conn.ExecContext(t.Context(), `ALTER DATABASE "`+database.Path[1:]+`" SET default_transaction_read_only = on`)
	testkit.Must(t, err)

	// A session that is logging in may have read the old setting, and shows in pg_stat_activity only later. Until then, it
	// has a lock on its database.
	testkit.Until(t, "no session is logging in", func() bool {
		var n int
		testkit.Must(t, conn.QueryRowContext(t.Context(), "SELECT count(*) FROM pg_locks JOIN pg_database d ON d.oid = objid "+
			"WHERE classid = 'pg_database'::regclass AND datname = current_database()").Scan(&n))
		return n == 0
	})
	_, err = conn.ExecContext(t.Context(), "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity "+
		"WHERE datname = current_database() AND pid <> pg_backend_pid()")
	testkit.Must(t, err)

	// The service leaves its queue, and cannot record why. So does one whose circuit breaker opens, in some runs.
	stop()
	testkit.Until(t, "the service has left its queue", func() bool {
		queue, err := l.raw.QueueDeclarePassive(orderSteps.Name, true, false, false, false, nil)
		return err == nil && queue.Consumers == 0
	})

	ada := l.withURL().asOperator("ada")
	want := []string{"the consumer is silent", "is read-only", "!absent", "!start its service"}
	wantsProse(t, l.withURL().call("status").wants(exitLeft).both, want...)
	wantsProse(t, ada.sees("", http.StatusOK), want...)
	ada.sees("metrics", http.StatusOK, `kind="silent"`, `!kind="absent"`)
}

func TestStatusNamesAMessageThatTheClientCannotRead(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	l := newLaneShop(newShop(t, places[0]), testkit.NewVirtualHost(t))
	l.options.Lane = ""
	l.start()

	numbers := make([]any, 9000)
	for i := range numbers {
		numbers[i] = int32(i)
	}
	unreadable := amqp.Publishing{MessageId: "1", Body: []byte("{}"), Headers: amqp.Table{"numbers": numbers}}
	testkit.Must(t, l.raw.Publish("", orderSteps.Name, false, false, unreadable))

	testkit.Until(t, "the message is a dead letter", func() bool { return l.rows("sekali_dead_letters") == 1 })
	want := []string{"1 dead letter", "cannot read the message", "!absent", "!start its service"}
	wantsProse(t, l.withURL().call("status").wants(exitLeft).both, append(want, orderSteps.Name, "numbers")...)
	wantsProse(t, l.withURL().overviewAndMetrics(), want...)
}

func TestAPausedConsumerIsNotFailing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	l := newLaneShop(newShop(t, places[0]), testkit.NewVirtualHost(t))
	l.start()
	for _, key := range []string{"1-placed", "2-placed", "3-placed"} {
		l.failing.Store(key, errNoAnswer)
		l.send(key)
	}
	l.withURL().awaitProblem("messages failed")

	_, err := l.box.Change(t.Context(), orderSteps.Name, inbox.Change{Paused: new(true)}, inbox.Note{Who: "ada", Why: "repair"})
	testkit.Must(t, err)

	want := []string{"1 consumer not running", errNoAnswer.Error(), "!failing"}
	wantsProse(t, l.withURL().call("status").wants(exitLeft).both, want...)
	wantsProse(t, l.withURL().overviewAndMetrics(), append(want, `class="state paused"`, `kind="paused"`)...)
}
