package router_test

import (
	"fmt"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestRunOnAStreamIsAnError(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	r.declare("other", rabbit.DeadLetterQueue("other"), rabbit.DeadLetterQueue(queue))
	_, err := r.raw.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "stream"})
	r.must(err)
	svc := r.service(r.box("test", 8, &events{}), router.Config{}, effect)
	r.must(svc.Handle("other", effect))
	r.says(r.refused(svc).Error(), queue, "the queue is a stream")
}

func TestReadyNamesAQueueThatBecameAStream(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	r.declare(queue, rabbit.DeadLetterQueue(queue))
	svc := r.service(r.box("test", 8, &events{}), router.Config{}, effect)
	r.run(svc)
	r.must(svc.Ready())

	_, err := r.raw.QueueDelete(queue, false, false, false)
	r.must(err)
	_, err = r.raw.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "stream"})
	r.must(err)
	r.eventually("the service says so", func() bool { return strings.Contains(fmt.Sprint(svc.Ready()), "is a stream") })
	r.says(svc.Ready().Error(), queue)
}
