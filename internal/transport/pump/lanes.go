package pump

import (
	"log/slog"

	"github.com/ThreeDotsLabs/watermill/message"
)

// lane is a group of the broker, or a result of OrderBy. A message can be in one of each.
type lane struct {
	name     string
	ofBroker bool
}

// hasLanes is false for a single loop. It keeps the order of all messages, whereas lanes overtake each other.
func (f *Feed) hasLanes() bool { return f.config.Concurrency > 1 }

func (f *Feed) lanesOf(e *entry) (lanes []lane) {
	if !f.hasLanes() {
		return nil
	}

	if f.config.OrderBy != nil {
		lanes = append(lanes, lane{name: LaneOf(e.copyIn(f.alive), f.config.OrderBy, f.logger)})
	}
	if e.Delivery.Lane != "" {
		lanes = append(lanes, lane{e.Delivery.Lane, true})
	}

	return lanes
}

// enqueue puts an entry at the end of its lanes. The caller holds mu.
func (f *Feed) enqueue(e *entry) {
	for _, l := range e.lanes {
		if f.lanes[l] = append(f.lanes[l], e); len(f.lanes[l]) > 1 {
			e.behind++
		}
	}
	if e.behind == 0 {
		f.ready = append(f.ready, e)
	}
}

// dequeue takes a finished entry from the front of its lanes. The caller holds mu.
func (f *Feed) dequeue(e *entry) {
	for _, l := range e.lanes {
		entries := f.lanes[l]
		if len(entries) <= 1 {
			delete(f.lanes, l)
			continue
		}

		entries[0], f.lanes[l] = nil, entries[1:]
		if entries[1].behind--; entries[1].behind == 0 {
			f.ready = append(f.ready, entries[1])
		}
	}
}

// LaneOf calls orderBy. It survives a panic, which would otherwise end the process at each delivery of the message.
func LaneOf(msg *message.Message, orderBy func(*message.Message) string, logger *slog.Logger) string {
	defer func() {
		if v := recover(); v != nil {
			logger.Error("OrderBy failed, so the message goes into the lane without a name", "panic", v)
		}
	}()

	return orderBy(msg)
}
