package assembly

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// OpenWatermill opens the transport of a Watermill application. Package servicetest applies its defaults and refusals, too.
func OpenWatermill(s Service) (Transport, error) {
	if s.Exchange != "" {
		return Transport{}, errors.New("Exchange does not apply to service.Watermill: remove it, and set Exchange and " +
			"QueueBind in the configuration of your subscribers")
	}
	if s.PubSub || s.NoDeclare {
		return Transport{}, errors.New("PubSub and NoDeclare do not apply to service.Watermill: " +
			"remove them, and configure your subscribers and publishers")
	}
	if s.Router.Stack.Consumer != "" || s.Router.Stack.Queue != "" {
		return Transport{}, errors.New("with Router.Stack.Consumer or Queue, all handlers would share their claims: " +
			"set each Consumer in Config.Handlers")
	}
	s.Router.Concurrency = cmp.Or(s.Router.Concurrency, 1) // otherwise a retry runs beside a sequential subscriber

	host := mill.NewHost(s.Outbox, s.Logger)
	host.Publishers.Lane = s.SendLane
	prepare := func(_ *router.Config, routes []*Route) error {
		for _, r := range routes {
			if host.Consumer(r.Topic) == nil {
				return fmt.Errorf("handle %q: with service.Watermill, Handle, HandleBatch and HandleCall have no subscriber: "+
					"add a handler to the router of NewRouter", r.Topic)
			}
		}
		return nil
	}

	check := func(ctx context.Context) error {
		return host.Check(mill.Settings{
			HasLane: s.Lane != nil, Unordered: s.Unordered, Concurrency: s.ConcurrencyOf, Paused: pausedConsumers(ctx, s.Inbox),
			HasKeyLanes: s.HasKeyLanes, HasKeyRule: s.HasKeyRule, Allowed: s.AllowLoss, Operators: inboxlink.Of(s.Inbox).History,
		})
	}

	return Transport{
		Broker: mill.NewBroker(host, s.Lane), Owned: true, Router: s.Router, Prepare: prepare,
		Host: host, CheckHost: check,
	}, nil
}

// pausedConsumers returns nil if the database does not answer soon, because only a warning needs the names.
func pausedConsumers(ctx context.Context, box *inbox.Inbox) (names []string) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()

	consumers, _ := box.Consumers(ctx)
	for _, c := range consumers {
		if c.Paused() {
			names = append(names, c.Name)
		}
	}

	return names
}
