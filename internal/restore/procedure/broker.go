package procedure

import (
	"context"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// checkIntact is the check after the loss of a broker.
func (r *recoverer) checkIntact(ctx context.Context) (err error) {
	if err := r.checkOthers(ctx); err != nil {
		return err
	}
	if r.planned, err = r.plan(ctx, nil); err != nil {
		return err
	}
	if err := r.checkUnkept(ctx, reconcile.Selection{}, r.lossOfBroker()); err != nil {
		return err
	}

	n, _ := r.planned.Total()
	r.reportf(Result, "The consumers lack %s, of which some may be on their way.", advice.Plural(n, "message"))
	r.reportf(Warning, "Only messages that the given databases keep can be replayed. Those of other producers are lost, "+
		"with their retries and uncollected dead letters: have them sent again, with the same IDs.")

	return r.confirm("Replay " + advice.Plural(n, "message") + " to consumers whose databases were not restored")
}

// awaitQueues comes before the replay, because a topic's messages pass a queue by until it exists again.
func (r *recoverer) awaitQueues(ctx context.Context) error {
	began := time.Now()

	const risk = "what is sent until their queues exist needs another replay"
	err := r.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		var down []string
		for _, one := range r.planned.Plans {
			if one.NotCompared != nil || one.Registration.Paused() {
				continue
			}
			if up, err := r.hasQueue(ctx, one.Comparison, began); err != nil {
				return nil, err
			} else if !up {
				down = append(down, one.Consumer)
			}
		}
		if len(down) == 0 {
			return nil, nil
		}

		return advice.Textf("Start the services of %s now, or restart them: they declare their queues.",
			strings.Join(down, ", ")), nil
	})
	if err == nil {
		r.reportf(Result, "The consumers run.")
	}

	return err
}

// hasQueue asks the broker. If that cannot tell, a heartbeat since a time must do.
func (r *recoverer) hasQueue(ctx context.Context, c *reconcile.Comparison, since time.Time) (bool, error) {
	if b := r.TimedBroker(); b != nil && b.VirtualHost() == c.Broker {
		if n, err := port.Count(ctx, b, c.Queue); err == nil {
			return !n.Missing && n.Consumers > 0, nil
		}
	}
	why, err := r.notRunning(ctx, c.Database, c.Consumer, since)

	return why == nil, err
}

// refill replays to all consumers.
func (r *recoverer) refill(ctx context.Context) error {
	var topics []string
	for _, one := range r.planned.Plans {
		topics = append(topics, one.Topics...)
	}
	for _, d := range r.Databases {
		if err := r.awaitRelay(ctx, d, topics, "those that the lost broker had confirmed stay lost"); err != nil {
			return err
		}
	}

	replayed, err := r.send(ctx, reconcile.Selection{}, nil)
	if err != nil {
		return err
	}

	var running []*replay.Plan
	for i, one := range replayed.Plans {
		if n := replayed.Consumers[i].Replayed; !one.Registration.Paused() {
			running = append(running, one)
		} else if n > 0 {
			r.reportf(Warning, "%s is paused, and gets %s after: %s",
				one.Consumer, advice.Plural(n, "message"), advice.Resume.With(one.Consumer).Why())
		}
	}
	if err := r.handled(ctx, "they may not have arrived", (*replay.Plan).Taken, running...); err != nil {
		return err
	}

	_, n := replayed.Total()
	if r.reportf(Result, "%s replayed.", advice.Plural(n, "message")); n > 0 {
		r.reportf(Warning, "Consumers without ordering got them after newer ones, and timers did not wait for them.")
	}

	return nil
}
