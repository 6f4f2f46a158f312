//go:build long

package artemis_test

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/artemis"
)

// A handover has several queues, because Artemis reorders groups mostly when several consumers end together.
const handoverQueues, handoverGroups, handoverMessages = 4, 20, 4000

// handover has instances that each handle a few messages, and then leave their groups to the others.
type handover struct {
	t       *testing.T
	address string
	queues  []string

	mu        sync.Mutex
	handled   map[string]bool
	latest    map[string]int // by queue and group
	overtaken int
}

func TestGroupsStayInOrderThroughCrashesOnAnExclusiveQueue(t *testing.T) {
	h := &handover{t: t, address: testkit.ArtemisURL(t), handled: map[string]bool{}, latest: map[string]int{}}
	h.fill()

	const all = handoverQueues * handoverMessages
	instances := []func(){h.start(), h.start(), h.start()}
	var handled, overtaken, crashes int
	for ; handled < all; crashes++ {
		next := min(handled+20, all)
		testkit.Until(t, "more messages have run", func() bool {
			handled, overtaken = h.counts()
			return handled >= next
		})
		instances[0]()
		instances = append(instances[1:], h.start())
	}

	if overtaken > 0 || crashes < 20 {
		t.Errorf("%d messages were overtaken in %d crashes, want none in at least 20", overtaken, crashes)
	}
}

func (h *handover) fill() {
	t := h.t
	b := connect(t, h.address, artemis.Config{})
	for range handoverQueues {
		queue := testkit.Name(t)
		h.queues = append(h.queues, queue)
		testkit.ManageArtemis(t, h.address, "broker", "addAddressSettings", queue,
			`{"maxDeliveryAttempts":-1,"defaultExclusiveQueue":true}`)

		all := make([]*message.Message, handoverMessages)
		for n := range all {
			all[n] = event(strconv.Itoa(n), "JMSXGroupID", strconv.Itoa(n%handoverGroups))
		}
		for some := range slices.Chunk(all, 200) {
			testkit.Must(t, publish(t, b, queue, some...))
		}
	}
}

// start returns the function that crashes the instance.
func (h *handover) start() (crash func()) {
	alive, kill := context.WithCancel(h.t.Context())
	b := connect(h.t, forward(h.t, h.address, func(client, server net.Conn) {
		context.AfterFunc(alive, func() { server.Close() })
		io.Copy(client, server)
	}), artemis.Config{})
	sub, err := b.Subscriber(broker.SubscriberConfig{Concurrency: 8})
	testkit.Must(h.t, err)

	for _, queue := range h.queues {
		messages, err := sub.Subscribe(h.t.Context(), queue)
		testkit.Must(h.t, err)
		go func() {
			for msg := range messages {
				if h.handle(alive, queue, msg) {
					msg.Ack()
				} else {
					msg.Nack()
				}
			}
		}()
	}

	return func() {
		kill()
		testkit.Must(h.t, errors.Join(sub.Close(), b.Close()))
	}
}

// handle notes the first run of a message, unless its instance is dead.
func (h *handover) handle(alive context.Context, queue string, msg *message.Message) bool {
	time.Sleep(5 * time.Millisecond) // the handler's work, so that the other instances are busy at a crash

	h.mu.Lock()
	defer h.mu.Unlock()
	if alive.Err() != nil {
		return false
	}

	if id := queue + "/" + msg.UUID; !h.handled[id] {
		n, _ := strconv.Atoi(msg.UUID)
		group := queue + "/" + msg.Metadata["JMSXGroupID"]
		if n < h.latest[group] {
			h.overtaken++
		}
		h.handled[id], h.latest[group] = true, max(n, h.latest[group])
	}

	return true
}

func (h *handover) counts() (handled, overtaken int) {
	h.mu.Lock()
	defer h.mu.Unlock()

	return len(h.handled), h.overtaken
}
