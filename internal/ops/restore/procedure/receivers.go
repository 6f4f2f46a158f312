package procedure

import (
	"context"

	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

// receiver is a consumer of a restored database's events, so it may have events that this database has forgotten.
// Its own database may be intact or restored.
type receiver struct {
	*reconcile.Comparison

	// sources are the restored databases that publish its topics.
	sources databases
	// guessed says that no given database has a message for its topics. A backup may predate the first one, so sources
	// are then all restored databases except its own.
	guessed bool
}

// consumerID identifies a consumer in the system.
type consumerID struct{ database, consumer string }

func (r *receiver) id() consumerID { return consumerID{r.Database, r.Consumer} }

// sourcesRepeatWork reports whether a source has handlers. Otherwise its events come from requests and jobs.
func (r *receiver) sourcesRepeatWork() bool { return len(r.sources.withConsumers()) > 0 }

// getsRepeats reports whether restored handlers are known to publish for the consumer.
func (r *receiver) getsRepeats() bool { return !r.guessed && r.sourcesRepeatWork() }

// defersLostEvents reports whether the consumer gets repeats, and is itself on hold. It then stores the lost events that
// reach it, like all live messages, and the step compare can withhold them.
func (r *receiver) defersLostEvents(restored databases) bool {
	return r.getsRepeats() && restored.replaying().named(r.Database) != nil
}

// runs reports whether the consumer was taking messages when its queue was last read.
func (r *receiver) runs() bool { return r.QueueStatus().Stopped == "" }

// findReceivers reads the receivers that can be compared. It fails if a database is unreachable.
func findReceivers(ctx context.Context, in incident) ([]*receiver, error) {
	scope, err := in.readSystem(ctx)
	if err != nil {
		return nil, err
	}

	var all []*receiver
	for _, c := range scope.Comparisons {
		if c.NotCompared != nil {
			continue
		}
		publishers, err := c.Publishers(ctx)
		if err != nil {
			return nil, err
		}

		c.ByKey = true // a repeated event has a new number, but is the same event
		if r := newReceiver(c, publishers, in.restored); len(r.sources) > 0 {
			all = append(all, r)
		}
	}

	return all, nil
}

// newReceiver finds a consumer's sources among the databases that publish its topics.
func newReceiver(c *reconcile.Comparison, publishers []string, restored databases) *receiver {
	if len(publishers) == 0 {
		others := filter(restored, func(d *database) bool { return d.Name != c.Database })
		return &receiver{Comparison: c, sources: others, guessed: true}
	}

	r := &receiver{Comparison: c}
	for _, name := range publishers {
		if d := restored.named(name); d != nil {
			r.sources = append(r.sources, d)
		}
	}

	return r
}
