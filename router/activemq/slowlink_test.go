package activemq_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

// The broker's receipts wait behind its deliveries, which here take longer than Timeout.
func TestABacklogDrainsOverASlowLink(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const messages, size, perSecond = 30, 8 << 10, 2

	address, queue := testkit.ActiveMQURL(t), testkit.Name(t)
	producer := connect(t, address, activemq.Config{})
	for n := range messages {
		testkit.Must(t, publish(t, producer, queue, message.NewMessage(strconv.Itoa(n), make([]byte, size))))
	}

	b := connect(t, testkit.SlowLink(t, address, perSecond*size)+"?groups=true", activemq.Config{Timeout: 5 * time.Second})
	next := subscribe(t, b, queue, broker.SubscriberConfig{Concurrency: 32})
	for seen := map[string]bool{}; len(seen) < messages; {
		seen[next().UUID] = true
	}
}
