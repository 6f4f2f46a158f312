package cli

import (
	"context"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/router/activemq"
)

// onActiveMQ is newBranch with the URL in the environment. The service has the name of its queue.
func onActiveMQ(t *testing.T, url string, n int) *branch {
	t.Helper()
	b, err := activemq.New(url, activemq.Config{Logger: silent.Logger})
	testkit.Must(t, err)
	t.Cleanup(func() { b.Close() })

	r := newBranch(newShop(t, places[0]), b, testkit.Name(t), n)
	r.env = append(r.env, "SEKALI_BROKER_URL="+url)

	return r
}

func (r *branch) put(queue, id string) {
	r.t.Helper()
	msg := message.NewMessage(id, []byte(`"`+id+`"`))
	msg.Metadata.Set("event_id", id)
	testkit.Must(r.t, r.broker.ToQueues().PublishEach(r.t.Context(), queue, msg)[0])
}

// take receives a message as a client without Sekali, and holds it until the end of the test.
func take(t *testing.T, address, queue string) (nack func()) {
	t.Helper()
	u, err := url.Parse(address)
	testkit.Must(t, err)
	node := stomp.Node{Address: u.Host, Login: u.User.Username(), Timeout: patience, MaxBody: 1 << 20}
	node.Passcode, _ = u.User.Password()
	conn, err := stomp.Dial(t.Context(), node)
	testkit.Must(t, err)
	t.Cleanup(conn.Close)

	frames := make(chan stomp.Frame, 1)
	subscribe, _ := conn.Subscription(stomp.Header{"destination": "/queue/" + queue, "ack": "client-individual", "activemq.prefetchSize": "1"},
		func(f stomp.Frame) { frames <- f })
	conn.Send(subscribe)
	id := receive(t, "a message comes", frames).Header["ack"]

	return func() {
		testkit.Must(t, conn.Ask(t.Context(), stomp.Frame{Command: "NACK", Header: stomp.Header{"id": id}})[0])
		conn.Close()
	}
}

func TestTheCLIWorksOnActiveMQ(t *testing.T) {
	t.Parallel()
	address := testkit.ActiveMQURL(t)
	r := onActiveMQ(t, address, 1)
	queue, shared := r.service, "ActiveMQ.DLQ?from="+r.service
	r.stop()
	r.put(queue+".dlq", "ours")
	r.put(queue, "given-up")
	take(t, address, queue)()

	r.until("the broker has given it up", func() bool { return strings.Contains(r.call("status").out, "ActiveMQ.DLQ") })
	r.call("status").wants(exitLeft, "absent 0 0 3", queue+" (activemq): 3 dead letters", "collect "+queue+".dlq", "'"+shared+"'",
		"An ObjectMessage, StreamMessage or BlobMessage among them cannot be collected")
	r.call("inbox", "purge", queue, "--keep", "90d", "--why", "x").wants(exitLeft, "2 uncollected dead letters")
	r.call("erase", "nobody", "--why", "x").wants(exitLeft, "2 dead letters may have this key")
	r.call("inbox", "check").wants(exitDone, "answers", `not checked 1 queue: it is on broker "activemq"`)
	r.call("dlq", "collect", queue).wants(exitFailed, "is the work queue")
	r.call("dlq", "collect", queue+".typo").wants(exitFailed, "there is no queue")
	r.call("dlq", "collect", queue+".dlq", shared, "--until-empty").wants(exitDone, "Collected 1 letter from "+shared+"; the queue is empty")

	// The command sends them itself: no instance runs.
	r.call("dlq", "redrive", "--queue", queue, "--accept-unknown", "--why", "fixed").wants(exitDone, "3 sent", "has no consumer")
	r.fixed.Store(true)
	r.start()
	r.hasHandled(3)
	r.call("status").wants(exitDone, "running 0 0 0")

	r.heard()
	without := caller{t: t, env: r.env[:2]}
	without.call("status").wants(exitDone, "running ? 0 0+", "set SEKALI_BROKER_URL to its stomp:// URL")
}

func TestCollectTakesTheLettersThatAServiceOnActiveMQHasLeftInItsDatabase(t *testing.T) {
	t.Parallel()
	r := onActiveMQ(t, testkit.ActiveMQURL(t), 0)
	r.stop()
	table, err := sqlqueue.Open(t.Context(), r.db, r.broker, sqlqueue.Config{})
	testkit.Must(t, err)

	for _, queue := range []string{r.service + ".dlq", r.service + ".dlq.unstorable"} {
		dead := message.NewMessage(queue, []byte(`"dead"`))
		dead.Metadata.Set(wire.HeaderQueue, r.service)
		testkit.Must(t, table.ToQueues().PublishEach(t.Context(), queue, dead)[0])

		r.call("dlq", "collect", queue, "--until-empty").wants(exitDone, "Collected 1 letter from "+queue+"; the queue is empty")
	}
}

func TestWithActiveMQsURLTheQueuesOnRabbitMQAreNamed(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	d.call("dlq", "list", "--broker", testkit.ActiveMQURL(t)).wants(exitDone, "not shown for 1 queue on RabbitMQ", "--amqp")
}

func TestARampOnActiveMQ(t *testing.T) {
	t.Parallel()
	r := onActiveMQ(t, testkit.ActiveMQURL(t), 2)
	r.call("dlq", "redrive", "--queue", r.service, "--ramp", "--why", "a try").wants(exitLeft, "2 of 2 letters came back")
	r.fixed.Store(true)
	caller{t: t, env: r.env[:2]}.call("dlq", "redrive", "--resume", r.lastRun()).wants(exitDone, "2 processed") // by the service
}

// The short --timeout also limits the healthy steps, such as the opening of the database.
func TestTimedCollectingEndsAtAMessageThatNeverComes(t *testing.T) {
	testkit.FullOnly(t)
	address := testkit.ActiveMQURL(t)
	r := onActiveMQ(t, address, 0)
	r.stop()
	dead := r.service + ".dlq"
	r.put(dead, "held")
	take(t, address, dead)
	r.put(dead, "free")

	r.call("dlq", "collect", dead, "--until-empty", "--timeout", "3s").
		wants(exitLeft, "Collected 1 letter", "1 letter left in it", "1 message did not come within 3s")
	if n := r.count(dlq.Waiting); n != 1 {
		t.Errorf("%d letters", n)
	}
}

func TestAWrongURLOfActiveMQIsExplainedAtOnce(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	u, err := url.Parse(testkit.ActiveMQURL(t))
	testkit.Must(t, err)
	u.User = url.UserPassword(u.User.Username(), "not-the-password")

	for address, want := range map[string]string{
		u.String(): "(--broker): login refused",
		"stomp://ada:not-the-password@" + testkit.ClosedAddress(t): "nothing listens there",
	} {
		if got := s.call("dlq", "collect", "x.dlq", "--broker", address).wants(exitFailed, "ActiveMQ at 127.0.0.1", want); strings.Count(got.errText, "\n") != 1 {
			t.Errorf("more than one line:\n%s", got.errText)
		}
	}
	s.call("status", "--broker", "stomp://ada:not-the-password@host/?x=1").wants(exitUsage, "unknown parameter")
	s.call("status", "--broker", "nats://ada:not-the-password@host").wants(exitUsage, "its service sends the redrives")
	s.call("status", "--broker", u.String(), "--amqp", "amqp://host").wants(exitUsage, "choose one")
}

func TestTheCLIRelaysToActiveMQ(t *testing.T) {
	t.Parallel()
	r := onActiveMQ(t, testkit.ActiveMQURL(t), 0)
	r.stop()
	testkit.Must(t, r.app.InTx(t.Context(), func(ctx context.Context) error { return r.topic.Publish(ctx, r.app, "order-1") }))

	relay := []string{"outbox", "relay", "--owner", r.service}
	r.call(relay...).wants(exitUsage, "--pubsub or --pubsub=false")
	r.call(append(relay, "--amqp", testkit.NewVirtualHost(t))...).wants(exitUsage, `are on broker "activemq"`, "--yes")

	ctx, interrupt := context.WithTimeout(t.Context(), time.Minute)
	defer interrupt()
	ended := make(chan result, 1)
	go func() { ended <- r.callContext(ctx, append(relay, "--pubsub=false")...) }()
	take(t, testkit.ActiveMQURL(t), r.service)
	interrupt()
	receive(t, "the relay ends", ended).wants(exitDone, "to ActiveMQ at", "Sent 1 message")
}
