package mill

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// lanesAtOnce limits the calls of Publish that run at once.
const lanesAtOnce = 16

// lanesOf returns the indexes of the messages by their lanes. It returns nil if the page must be sent in order, or is
// faster that way.
func (p *Publishers) lanesOf(ctx context.Context, topics []string, stored []*message.Message) map[string][]int {
	if p.Lane == nil {
		return nil
	}
	if _, n := p.pipelined(stored); n == len(stored) {
		return nil
	}

	defer func() {
		if v := recover(); v != nil {
			p.logger.ErrorContext(ctx, "SendLane panicked, so events are sent one at a time", "panic", fmt.Sprint(v))
		}
	}()
	lanes := make(map[string][]int)
	for i, msg := range stored {
		name := p.Lane(topics[i], outgoing(ctx, msg))
		lanes[name] = append(lanes[name], i)
	}

	return lanes
}

// topicGate holds back the events of one topic of a page.
//
// The topic's first event goes alone, and none begins after a failure. So an event that keeps failing holds its topic
// as it does without lanes, until the relay sets it aside, and a broker that is unavailable gets one event a topic.
type topicGate struct {
	first   int           // the index of the first event
	opened  chan struct{} // closed when that event has its result
	failure atomic.Pointer[error]
}

// sendLanes sends each lane in order, and the lanes side by side.
func (p *Publishers) sendLanes(ctx context.Context, lanes map[string][]int, topics []string, stored []*message.Message) []error {
	errs := make([]error, len(stored))
	gates := make(map[string]*topicGate)
	for i, topic := range topics {
		_, errs[i] = p.outletOf(stored[i])
		if errs[i] == nil && gates[topic] == nil {
			gates[topic] = &topicGate{first: i, opened: make(chan struct{})}
		}
	}

	places := make(chan struct{}, lanesAtOnce)
	send := func(i int) error {
		gate := gates[topics[i]]
		if i == gate.first {
			defer close(gate.opened)
		} else {
			<-gate.opened
		}
		places <- struct{}{}
		defer func() { <-places }()

		if failure := gate.failure.Load(); failure != nil {
			return *failure
		}
		if ctx.Err() != nil {
			return port.NotBegun(ctx)
		}
		err := p.send(ctx, topics[i], stored[i])
		if letter.HoldsTopic(err) {
			gate.failure.Store(&err)
		}

		return err
	}

	var sending sync.WaitGroup
	for _, lane := range lanes {
		sending.Go(func() {
			for _, i := range lane {
				if errs[i] == nil {
					errs[i] = send(i)
				}
			}
		})
	}
	sending.Wait()

	return errs
}
