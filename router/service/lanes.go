package service

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// WholeQueue as Options.Lane makes all messages of the queue one lane. They run one at a time and in order, and wait behind
// each other's retries, on any number of instances. They pass a dead letter, which would otherwise stop the queue.
const WholeQueue = wire.WholeQueue

// OneLane as Config.Lane keeps the order in which each handler's subscriber delivers, as a plain Watermill router does:
// later messages wait behind a retry. As with [WholeQueue], they pass a dead letter.
func OneLane(*message.Message) string { return WholeQueue }

func (q *queue) parseLane() (err error) {
	if q.options.Lane == "" {
		return nil
	}
	if q.options.Lane == WholeQueue {
		q.lane = inbox.KeyFunc("whole-queue", func(inbox.Message) (string, error) { return WholeQueue, nil })
		return nil
	}
	if q.lane, err = inbox.ParseKey(q.options.Lane); err != nil {
		return fmt.Errorf("Lane: %w", err)
	}

	return nil
}

// checkLane refuses a message in which the rule finds nothing. Without a lane, it could overtake the messages of its key.
func (q *queue) checkLane(msg *message.Message) error {
	d, _ := broker.DeliveryOf(msg.Context())
	if d.Lane != "" || msg.Metadata[wire.HeaderUnreadable] != "" {
		return nil
	}

	_, err := inbox.ReadKey(q.lane, viewOf(msg))
	if errors.Is(err, inbox.ErrUnreadable) {
		return unfit(fmt.Errorf("the message has no lane, because Options.Lane %q cannot read it: %s",
			q.options.Lane, letter.WhyUnreadable(err)))
	}
	if err != nil {
		return unfit(fmt.Errorf("the message has no lane, because Options.Lane %q finds no value in it: let the producer "+
			`send one in a header or in JSON, or add a source to the rule, such as ", message-id" for messages that need no order`,
			q.options.Lane))
	}

	return nil
}

// setLanes applies Options.Lane.
func (a *App) setLanes(routes []route) error {
	for i, r := range routes {
		if r.queue.lane == nil {
			continue
		}
		routes[i].Lane = r.queue.lane // for a transport that stands in for one with lanes
		if err := a.setLanesOf(r); err != nil {
			return fmt.Errorf("handle %q: Lane: %w", r.Topic, err)
		}
	}

	return nil
}

func (a *App) setLanesOf(r route) error {
	if a.transport.NoTable {
		return nil
	}

	err := tablequeue.Of(a.broker).SetKeyLanes(a.broker.Queue(r.Topic), r.queue.lane)
	if errors.Is(err, errors.ErrUnsupported) {
		return errors.New(a.laneAlternative())
	}

	return err
}

// laneAlternative says what keeps the order of a key on a transport without key lanes.
func (a *App) laneAlternative() string {
	set := port.TraitsOf(a.broker)
	switch {
	case set.Log:
		return "on Kafka, the record key is the lane: remove Lane, and set Topic.RecordKey in the producer"
	case set.Addresses:
		return "on Artemis, the message group is the lane: remove Lane, and set Topic.RecordKey in the producer"
	}

	return "this transport cannot give a queue to one instance at a time: remove Lane, number the messages, and set Options.Order"
}

// checkSplitLanes refuses queues that have the same lane rule, because the events of one order may be split between them, and
// overtake each other. Watermill handlers of the same topics each get all events.
func (a *App) checkSplitLanes() error {
	byRule := make(map[string][]route)
	for _, r := range a.routes {
		o := r.queue.options
		if r.queue.lane != nil && o.Lane != WholeQueue && !o.IndependentLanes {
			rule := r.queue.lane.String()
			byRule[rule] = append(byRule[rule], r)
		}
	}

	var errs []error
	for _, rule := range slices.Sorted(maps.Keys(byRule)) {
		routes := byRule[rule]
		readsOtherTopics := func(r route) bool {
			own, first := r.queue.watermillTopics, routes[0].queue.watermillTopics
			return !a.hostsRouter() || len(own) != len(first) || len(without(own, first)) > 0
		}
		if slices.ContainsFunc(routes[1:], readsOtherTopics) {
			errs = append(errs, fmt.Errorf("run: the queues %q have the Lane %q, but a lane keeps the order only within one "+
				"queue: if their messages must not overtake each other, %s; otherwise set Options.IndependentLanes",
				a.queuesOf(routes), rule, a.howToJoinQueues()))
		}
	}

	return errors.Join(errs...)
}

func (a *App) howToJoinQueues() string {
	if a.hostsRouter() {
		return "bind one queue to all these topics, and give it one handler"
	}
	if a.config.Exchange != "" {
		return "use Handle, and make each Topic's Name a routing key"
	}

	return "set Config.Exchange and use Handle, or give the topics one Name and a Type each"
}
