package rabbit_test

import (
	"fmt"
	"net"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// On RabbitMQ 4.3, a message keeps its delivery count when it becomes a dead letter by the
// delivery limit. With a limit on the dead letter queue, the first reader that crashes would
// lose it.
func TestDeadLetterSurvivesReadersThatCrash(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := testkit.Name(t)
	dlq := r.diesOfTheLimit(q, &rabbit.Topology{})
	for range 10 {
		r.crash(dlq)
	}
	if n := r.ready(dlq); n != 1 {
		t.Errorf("%d dead letters after ten crashes, want one", n)
	}
	d, ok, err := r.raw.Get(dlq, true)
	r.must(err)
	if !ok || d.MessageId != "deadly" || string(d.Body) != "order" {
		t.Errorf("read %v, %q with body %q", ok, d.MessageId, d.Body)
	}
}

// The same crash loses the dead letter if its queue has the default limit. So the test above
// tests something.
func TestDeadLetterIsLostFromAQueueWithALimit(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	if v := r.version(); v[0] < 4 || v[0] == 4 && v[1] < 3 {
		t.Skipf("RabbitMQ %d.%d does not keep the delivery count of a dead letter", v[0], v[1])
	}
	q := testkit.Name(t)
	_, err := r.raw.QueueDeclare(rabbit.DeadLetterQueue(q), true, false, false, false, amqp.Table{"x-queue-type": "quorum"})
	r.must(err)
	dlq := r.diesOfTheLimit(q, &rabbit.Topology{})
	r.crash(dlq)
	if n := r.ready(dlq); n != 0 {
		t.Errorf("%d dead letters: the broker does not lose them, so Topology need not prevent it", n)
	}
}

// diesOfTheLimit declares a queue, and crashes its readers until their message is a dead
// letter.
func (r *rig) diesOfTheLimit(q string, topology *rabbit.Topology) (dlq string) {
	r.Helper()
	dlq = rabbit.DeadLetterQueue(q)
	r.must(r.subscriber(rabbit.SubscriberConfig{Topology: topology}).SubscribeInitialize(q))
	r.send(q, amqp.Publishing{MessageId: "deadly", Body: []byte("order")})
	const limit = 20
	for range limit + 1 {
		r.crash(q)
	}
	r.eventually("the message is a dead letter", func() bool { return r.ready(q) == 0 && r.ready(dlq) == 1 })
	return dlq
}

// crash takes the first message of a queue, and cuts the connection as the death of a process
// does. It returns when the broker has noticed.
func (r *rig) crash(queue string) {
	r.Helper()
	var socket *net.TCPConn
	conn, err := amqp.DialConfig(r.url, amqp.Config{Dial: func(network, addr string) (net.Conn, error) {
		c, err := amqp.DefaultDial(patience)(network, addr)
		socket, _ = c.(*net.TCPConn)
		return c, err
	}})
	r.must(err)
	closed := conn.NotifyClose(make(chan *amqp.Error, 1))
	ch, err := conn.Channel()
	r.must(err)
	r.must(ch.Qos(1, 0, false))
	deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
	r.must(err)
	select {
	case _, ok := <-deliveries:
		if !ok {
			r.Fatalf("the consumer of %s was cancelled", queue)
		}
	case <-time.After(patience):
		r.Fatalf("no message in %s", queue)
	}
	r.must(socket.SetLinger(0)) // a reset, as from a process that was killed
	r.must(socket.Close())
	<-closed
	_ = conn.Close()
	r.eventually("the broker notices the crash", func() bool {
		q, err := r.raw.QueueDeclarePassive(queue, true, false, false, false, nil)
		r.must(err)
		return q.Consumers == 0
	})
}

// version of the broker: major and minor.
func (r *rig) version() (v [2]int) {
	r.Helper()
	conn, err := amqp.Dial(r.url)
	r.must(err)
	defer conn.Close()
	text, _ := conn.Properties["version"].(string)
	if _, err := fmt.Sscanf(text, "%d.%d", &v[0], &v[1]); err != nil {
		r.Fatalf("the broker's version is %q", text)
	}
	return v
}
