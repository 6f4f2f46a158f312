package artemis_test

import (
	"bytes"
	"net"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/artemis"
)

func TestOnlyASharedQueueHasTheWarningAboutGroups(t *testing.T) {
	t.Parallel()
	address := testkit.ArtemisURL(t)
	for prefix, want := range map[string]bool{"exclusive.": false, "shared.": true} {
		queue := prefix + testkit.Name(t)

		for _, age := range []string{"new", "existing"} {
			b := connect(t, address, artemis.Config{})
			subscribe(t, b, queue, broker.SubscriberConfig{})
			if warning := port.LaneWarnerOf(b).TakeLaneRisk(b.Queue(queue)); (warning != "") != want {
				t.Errorf("the %s queue %s has the warning %q", age, queue, warning)
			}
			if finder, ok := broker.As[port.SoleReaderFinder](b); !ok || finder.HasSoleReader(b.Queue(queue)) == want {
				t.Errorf("the transport does not know whether the %s queue %s is exclusive", age, queue)
			}
		}
	}
}

func TestABrokenLookupDoesNotRepeatTheWarningAboutGroups(t *testing.T) {
	t.Parallel()
	address, queue := testkit.ArtemisURL(t), testkit.Name(t)

	// The second session creates the queue again, and loses its connection when the broker describes the new queue.
	var sessions atomic.Int32
	b := connect(t, forward(t, address, func(client, server net.Conn) {
		breaks := sessions.Add(1) == 2
		for buffer := make([]byte, 64<<10); ; {
			n, err := server.Read(buffer)
			if err != nil || breaks && bytes.Contains(buffer[:n], []byte("consumerCount")) {
				return
			}
			client.Write(buffer[:n])
		}
	}), artemis.Config{})
	next := subscribe(t, b, queue, broker.SubscriberConfig{})
	testkit.Says(t, port.LaneWarnerOf(b).TakeLaneRisk(b.Queue(queue)), "can reorder")

	testkit.ManageArtemis(t, address, "broker", "destroyQueue", queue, true)
	testkit.Until(t, "a third session begins", func() bool { return sessions.Load() >= 3 })
	testkit.Must(t, publish(t, connect(t, address, artemis.Config{}), queue, event("1")))
	next()

	if warning := port.LaneWarnerOf(b).TakeLaneRisk(b.Queue(queue)); warning != "" {
		t.Errorf("the warning is repeated: %s", warning)
	}
}
