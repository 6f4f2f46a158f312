package brokertest

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// withOwnQueues lets the suite use the queues of the in-process transport, where a service would use its table.
type withOwnQueues struct{ broker.Broker }

func (b withOwnQueues) Unwrap() broker.Broker { return b.Broker }

func (withOwnQueues) Capabilities() broker.Capabilities {
	return broker.Capabilities{Expiration: true, Replies: true}
}

func TestInProcess(t *testing.T) {
	open := func(*testing.T, string) broker.Broker { return withOwnQueues{inprocess.New()} }
	Run(t, open, Config{Isolated: true, AckTimeout: time.Millisecond})
}

func TestBrokenTransportsFail(t *testing.T) {
	for name, tt := range map[string]struct {
		open func() *broken
		want string
	}{
		"drops what is nacked": {want: "NackedMessageComesAgain: waited 30s for the nacked message", open: func() *broken {
			return &broken{result: func(err error) error {
				if broker.ResultOf(err) == broker.Unknown {
					return nil
				}
				return err
			}}
		}},
		"confirms without a queue": {want: "TopicWithoutQueueLosesNothing: waited 30s", open: func() *broken {
			return &broken{result: func(err error) error {
				if broker.ResultOf(err) == broker.Refused {
					return nil
				}
				return err
			}}
		}},
		"does not escape headers": {want: `MessagesArriveWhole: message`, open: func() *broken {
			return &broken{passes: func(msg *message.Message) bool {
				for name, value := range msg.Metadata {
					msg.Metadata[name], _, _ = strings.Cut(value, "\n")
				}
				return true
			}}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := failures(t, inProcess(tt.open)); !strings.Contains(got, tt.want) {
				t.Errorf("the suite reports:\n%swant: %s", got, tt.want)
			}
		})
	}

	if got := failures(t, inProcess(func() *broken { return new(broken) })); got != "" {
		t.Errorf("without a fault, the suite reports:\n%s", got)
	}
}

func inProcess(open func() *broken) func(t testing.TB) *harness {
	return func(t testing.TB) *harness {
		return newHarness(t, func(string) broker.Broker {
			b := open()
			b.Broker = inprocess.New()
			return b
		}, Config{Isolated: true, AckTimeout: time.Second})
	}
}

// failures runs the suite on a fake clock, and returns what it reports.
func failures(t *testing.T, newHarness func(t testing.TB) *harness) string {
	var all strings.Builder
	for _, test := range tests {
		synctest.Test(t, func(t *testing.T) {
			var running sync.WaitGroup
			running.Go(func() { test.run(newHarness(recorder{t, test.name, &all})) })
			running.Wait()
		})
	}

	return all.String()
}

type recorder struct {
	*testing.T

	name string
	to   *strings.Builder
}

func (r recorder) Skip(...any) { runtime.Goexit() }

func (r recorder) Fatalf(format string, args ...any) {
	fmt.Fprintf(r.to, "%s: %s\n", r.name, fmt.Sprintf(format, args...))
	runtime.Goexit()
}

// broken is a transport with a fault in its publishers.
type broken struct {
	broker.Broker

	passes func(msg *message.Message) bool // or it is confirmed and dropped
	result func(err error) error
}

func (b *broken) ToTopics() broker.Publisher { return brokenPublisher{b, b.Broker.ToTopics()} }
func (b *broken) ToQueues() broker.Publisher { return brokenPublisher{b, b.Broker.ToQueues()} }

type brokenPublisher struct {
	*broken

	to broker.Publisher
}

func (b brokenPublisher) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		if msg = msg.Copy(); b.passes != nil && !b.passes(msg) {
			continue
		}
		if errs[i] = b.to.PublishEach(ctx, topic, msg)[0]; b.result != nil {
			errs[i] = b.result(errs[i])
		}
	}

	return errs
}
