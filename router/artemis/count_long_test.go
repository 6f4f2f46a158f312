//go:build long

package artemis_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestScheduledMessagesAreNoBacklogButAreNotLeftBehind(t *testing.T) {
	t.Parallel()
	address := testkit.ArtemisURL(t)
	queue := testkit.Name(t)
	s := startShop(t, address, queue, service.Options{})

	session, _ := foreign(t, address)
	sender, err := session.NewSender(t.Context(), queue, nil)
	testkit.Must(t, err)
	tomorrow := amqp.Annotations{"x-opt-delivery-time": time.Now().Add(service.Day).UnixMilli()}
	for range 300 {
		testkit.Must(t, sender.Send(t.Context(), &amqp.Message{Annotations: tomorrow, Value: "1"}, nil))
	}

	all := s.system(address)
	q := health.Read(t.Context(), all, nil).Queues[0]
	if waiting, _ := q.Waiting(); waiting != 0 || q.Delay.Waiting != 0 {
		t.Fatalf("%d messages wait, and the delay counts %d", waiting, q.Delay.Waiting)
	}
	s.waitForStatus(address, "")

	consumer, _, err := s.app.Inbox().Consumer(t.Context(), queue)
	testkit.Must(t, err)
	left := queues.FindLeftovers(t.Context(), all, "shop", consumer, queues.Move{})
	testkit.Says(t, fmt.Sprint(left), "300 scheduled messages")
}
