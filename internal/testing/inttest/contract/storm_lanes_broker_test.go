//go:build long

package contract

import (
	"flag"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var rabbitmqctl = flag.String("rabbitmqctl", "",
	"run the storm of lanes on the RabbitMQ of SEKALI_RABBITMQ_URL, whose rabbitmqctl is this `command`")

// controlledBroker is a RabbitMQ in which a test can run Erlang code.
type controlledBroker struct {
	url  func(testing.TB) string
	eval func(t *testing.T, expression string)
}

// startControlledBroker starts a private broker, unless the flag -rabbitmqctl gives access to the shared one.
func startControlledBroker(t *testing.T) controlledBroker {
	if *rabbitmqctl != "" {
		return controlledBroker{url: testkit.NewVirtualHost, eval: evalOnSharedBroker}
	}

	private := testkit.Start(t, "rabbitmq")
	t.Log("RabbitMQ", testkit.Dial(t, private.URL()).Properties["version"])

	return controlledBroker{
		url:  func(testing.TB) string { return private.URL() },
		eval: func(_ *testing.T, expression string) { private.Ctl("eval", expression) },
	}
}

func evalOnSharedBroker(t *testing.T, expression string) {
	command := append(strings.Fields(*rabbitmqctl), "eval", expression)
	if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%q: %v\n%s", command, err, out)
	}
}

// suspend stops the process of one queue, which for a quorum queue is its leader. The broker keeps all connections and
// consumers, and the queue gets their requests when it is resumed.
func (b controlledBroker) suspend(t *testing.T, url, queue string) (resume func()) {
	b.evalOnQueue(t, url, queue, "ok = sys:suspend(Pid)")
	return func() { b.evalOnQueue(t, url, queue, "ok = sys:resume(Pid)") }
}

// suspendFor lets the broker time the suspension. On a busy machine, a second rabbitmqctl takes seconds to start. An
// instance that has wrongly begun to consume would give up meanwhile, and its mistake would not show.
func (b controlledBroker) suspendFor(t *testing.T, url, queue string, d time.Duration) {
	b.evalOnQueue(t, url, queue, fmt.Sprintf("ok = sys:suspend(Pid), timer:sleep(%d), ok = sys:resume(Pid)", d.Milliseconds()))
}

// evalOnQueue runs Erlang code in which Pid is the process of a queue.
func (b controlledBroker) evalOnQueue(t *testing.T, url, queue, code string) {
	uri, err := amqp.ParseURI(url)
	testkit.Must(t, err)

	const form = `{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<%q>>, queue, <<%q>>)), Pid = amqqueue:get_pid(Q), %s.`
	b.eval(t, fmt.Sprintf(form, uri.Vhost, queue, code))
}
