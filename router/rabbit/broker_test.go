//go:build long

package rabbit_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// These tests raise the broker's alarms and change its listeners, so they start one of their
// own.
func TestOwnBroker(t *testing.T) {
	t.Parallel()
	server := testkit.Start(t, "rabbitmq")
	t.Run("memory alarm", func(t *testing.T) { testAlarm(t, server) })
	t.Run("permission", func(t *testing.T) { testPermission(t, server) })
	t.Run("stuck queue", func(t *testing.T) { testStuckQueue(t, server) })
	t.Run("message size", func(t *testing.T) { testSize(t, server) })
	t.Run("TLS", func(t *testing.T) { testTLS(t, server) }) // the last: it ends the plain listener
}

func testAlarm(t *testing.T, server *testkit.Server) {
	r := newRigAt(t, server.URL())
	q := r.queue(nil)
	states := make(chan rabbit.StateChange, 100)
	conn := r.connection(rabbit.ConnectionConfig{OnState: func(c rabbit.StateChange) { states <- c }})
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Timeout: time.Second})
	r.must(err)
	r.must(pub.Publish(q, numbered(1)...))
	sub := r.subscriber(rabbit.SubscriberConfig{Concurrency: 4})
	msgs := r.subscribe(sub, q)
	r.receive(msgs).Ack()

	server.Ctl("set_vm_memory_high_watermark", "0.0000001")
	defer server.Ctl("set_vm_memory_high_watermark", "0.6")
	// No socket buffer is large enough for this body, so the write itself hangs.
	huge := message.NewMessage("huge", make([]byte, 32<<20))
	hang := func(want error) {
		t.Helper()
		ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
		defer cancel()
		start := time.Now()
		err := pub.PublishEach(ctx, q, huge)[0]
		if !errors.Is(err, want) || time.Since(start) > 10*time.Second {
			t.Errorf("publish under the alarm: %v after %s", err, time.Since(start))
		}
	}
	hang(rabbit.ErrUnknown)
	if err := pub.PublishEach(context.Background(), q, numbered(1)...)[0]; !errors.Is(err, rabbit.ErrNotSent) {
		t.Errorf("behind a write that hangs: %v", err)
	}
	seen := false
	for len(states) > 0 {
		seen = (<-states).State == rabbit.Blocked || seen
	}
	if !seen {
		t.Error("OnState was not called with Blocked")
	}
	server.Ctl("set_vm_memory_high_watermark", "0.6")
	r.eventually("publishing works after the alarm", func() bool { return pub.Publish(q, numbered(1)...) == nil })
	for drained := false; !drained; {
		select {
		case m := <-msgs:
			m.Ack()
		case <-time.After(300 * time.Millisecond):
			drained = true
		}
	}

	server.Ctl("set_vm_memory_high_watermark", "0.0000001")
	hang(rabbit.ErrUnknown)
	start := time.Now()
	_ = pub.Close()
	r.must(conn.Close())
	if took := time.Since(start); took > 15*time.Second {
		t.Errorf("close under the alarm took %s", took)
	}
}

// testStuckQueue fills the window with messages for a queue that confirms nothing, as a quorum queue that
// has lost its majority. Messages for other queues must still be sent.
func testStuckQueue(t *testing.T, server *testkit.Server) {
	r := newRigAt(t, server.URL())
	stuck, q := r.queue(nil), r.queue(nil)
	server.Ctl("eval", fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"%s">>)), sys:suspend(amqqueue:get_pid(Q)).`, stuck))
	defer server.Ctl("eval", fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"%s">>)), sys:resume(amqqueue:get_pid(Q)).`, stuck))
	pub := r.publisher(rabbit.PublisherConfig{Window: 10, Timeout: time.Second})
	for _, err := range pub.PublishEach(t.Context(), stuck, numbered(10)...) {
		if !errors.Is(err, rabbit.ErrUnknown) {
			t.Errorf("to the stuck queue: %v", err)
		}
	}
	r.must(pub.Publish(q, numbered(10)...))
}

// testPermission publishes to queues, as dead letters do, without the permission to write.
func testPermission(t *testing.T, server *testkit.Server) {
	server.Ctl("add_user", "reader", "secret")
	server.Ctl("set_permissions", "reader", ".*", "^$", ".*")
	r := newRigAt(t, server.URL())
	q := r.queue(nil)
	_, address, _ := strings.Cut(server.URL(), "@")
	conn, err := rabbit.NewConnection("amqp://reader:secret@"+address, rabbit.ConnectionConfig{Logger: r.log.Logger()})
	r.must(err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	r.must(err)
	defer pub.Close()
	for _, err := range pub.ToQueues().PublishEach(context.Background(), q, numbered(3)...) {
		if !errors.Is(err, rabbit.ErrRefused) || !strings.Contains(err.Error(), "ACCESS_REFUSED") {
			t.Errorf("got %v", err)
		}
	}
}

// testSize lowers the size limit of the broker.
func testSize(t *testing.T, server *testkit.Server) {
	server.Ctl("eval", "application:set_env(rabbit, max_message_size, 1000).")
	defer server.Ctl("eval", "application:set_env(rabbit, max_message_size, 134217728).")
	r := newRigAt(t, server.URL())
	q := r.queue(nil)
	pub := r.publisher(rabbit.PublisherConfig{Timeout: 10 * time.Second})
	errs := pub.PublishEach(context.Background(), q, message.NewMessage("large", make([]byte, 1001)), message.NewMessage("small", make([]byte, 1000)))
	if !errors.Is(errs[0], rabbit.ErrTooLarge) || errs[1] != nil {
		t.Errorf("got %v", errs)
	}
	r.says(fmt.Sprint(errs[0]), "1001", "1000")
}
