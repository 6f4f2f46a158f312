package health

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// emptyBroker has no queues, and counts the questions.
type emptyBroker struct{ asked atomic.Int32 }

func (*emptyBroker) VirtualHost() string { return "/" }

func (b *emptyBroker) Depth(context.Context, string) (dlq.Depth, error) {
	b.asked.Add(1)
	return dlq.Depth{Missing: true}, nil
}

func TestOnlyALargeSystemRemembersThatAnOptionalQueueIsAbsent(t *testing.T) {
	for _, c := range []struct {
		queues int
		name   string
		asked  int32
	}{{smallSystem, "q.dlq.unstorable", 2}, {smallSystem + 1, "q.dlq.unstorable", 1}, {smallSystem + 1, "q.dlq", 2}} {
		b := new(emptyBroker)
		s, memory := &system.System{Broker: b}, new(Memory)
		for range 2 { // looks
			one := countOnce(s, memory)
			for range 3 { // tables that name the queue
				_, err := port.Count(t.Context(), one, c.name)
				testkit.Must(t, err)
			}
			(&Health{Queues: make([]queues.Queue, c.queues)}).confirmSuspicions(memory)
		}

		if got := b.asked.Load(); got != c.asked {
			t.Errorf("%+v: the broker was asked %d times", c, got)
		}
	}
}
