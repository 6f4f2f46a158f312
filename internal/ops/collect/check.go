package collect

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Source is a broker to collect from.
type Source struct {
	// Address is for errors.
	Address string
	// Traits of its transport.
	Traits traits.Set
	// Look asks the broker about each Queue, and fills in the other fields.
	Look func(context.Context, []Depth) error
	// Timeout limits the wait for a message that a broker without ExactQueues counts.
	Timeout time.Duration
}

// Depth is a queue, and what the broker says about it.
type Depth struct {
	Queue   string
	Known   bool // the broker has said it
	Missing bool
	Ready   int
}

// deadSuffix ends the default name of a dead letter queue.
const deadSuffix = ".dlq"

// CheckRegistry refuses the work queues of registered consumers on the virtual host or broker with this name.
func CheckRegistry(ctx context.Context, s *system.System, host string, queues []string) error {
	registered, err := private.Of(s.Letters).Queues(ctx, nil)
	if err != nil {
		return err
	}

	for _, c := range registered {
		for _, queue := range queues {
			if c.Queue != wire.QueueName(host, queue) {
				continue
			}
			topologies, _ := private.Of(private.Of(s.Letters).Inbox(c.Inbox)).Topologies(ctx) // only for the hint
			meant := cmp.Or(cmp.Or(topologies[c.Consumer].DeadLetterQueues...), queue+deadSuffix)

			return system.Refusef("queue %q is the work queue of consumer %q, not a dead letter queue: "+
				"did you mean %s?", queue, c.Consumer, meant)
		}
	}

	return nil
}

// Plan is what an operator should know before collecting.
type Plan struct {
	// NoUnstorable lists the missing queues for letters that the database refuses. Such letters stay where they are.
	NoUnstorable []string
	// EndsRetries says that a retry queue is among the queues, and Retrying counts the messages in all retry queues.
	EndsRetries bool
	Retrying    int
}

// Check refuses queues that do not exist, and queues that the broker shows to be work queues. With a refusal, the
// plan covers the queues before the refused one.
func (from Source) Check(ctx context.Context, queues []string) (plan Plan, err error) {
	var all []Depth
	for _, queue := range queues {
		all = append(all, Depth{Queue: queue}, Depth{Queue: queue + wire.Unstorable}, Depth{Queue: queue + deadSuffix})
	}
	if err := from.Look(ctx, all); err != nil {
		return plan, err
	}

	for i, queue := range queues {
		source, aside, own := all[3*i], all[3*i+1], all[3*i+2]
		switch {
		case source.Missing && !from.Traits.VirtualHosts:
			return plan, system.Refusef("there is no queue %q at %s: check its name, see %s",
				queue, from.Address, advice.Status)
		case source.Missing:
			return plan, system.Refusef("there is no queue %q at %s: check its name (rabbitmqctl list_queues), "+
				"and the virtual host in the URL", queue, from.Address)
		case !own.Missing && from.Traits.ExactQueues: // others make up names, or create queues on first use
			return plan, system.Refusef("queue %q is a work queue, because it has a dead letter queue: "+
				"did you mean %s?", queue, own.Queue)
		}

		if aside.Missing {
			plan.NoUnstorable = append(plan.NoUnstorable, aside.Queue)
		}
		if strings.Contains(queue, ".retry.") {
			plan.EndsRetries, plan.Retrying = true, plan.Retrying+source.Ready
		}
	}

	return plan, nil
}
