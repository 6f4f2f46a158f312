package activemq

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
	"github.com/sekali-mq/sekali/router/internal/redial"
)

// lastAcks limits the wait for the broker to read the acks of a session that ends.
const lastAcks = 3 * time.Second

// session is one connection of a subscription. It never sends NACK for a message that was delivered, because that
// makes a dead letter. What is not acknowledged returns to the queue when the session ends.
type session struct {
	*subscription

	conn        *stomp.Conn
	client      *client // on conn
	transformed bool    // as transforms was at its start
	// stopping ends when the connection breaks, the feed stops, or the next session needs other settings.
	stopping context.Context
	stop     context.CancelFunc
	hasAcked atomic.Bool
	arrivals *pump.Prefetch

	// Only receive uses these.
	side     *stomp.Conn  // for browsing
	browsed  int          // maps that were read that way
	overflow redial.Fault // too many messages cannot be read
	renewal  *time.Timer

	mu      sync.Mutex
	pending int           // items that are not done
	idle    chan struct{} // gets a signal when that becomes 0
}

func (s *subscription) open(ctx context.Context) (*session, error) {
	conn, err := s.broker.dial(ctx)
	if err != nil {
		return nil, err
	}

	n := &session{subscription: s, conn: conn, transformed: s.transforms, idle: make(chan struct{}, 1)}
	n.overflow = redial.Fault{Of: s.broker.faults, Minor: s.fault.Minor}
	n.stopping, n.stop = context.WithCancel(s.feed.Stopping)
	context.AfterFunc(conn.Ended(), n.stop)
	n.arrivals = s.feed.NewPrefetch(n.stopping, n.stop)

	n.client = newClient(conn, s.broker.config.Timeout)
	if s.queue != s.topic && n.lacksQueue(ctx) {
		s.broker.config.Logger.Error(history.DeletedQueue, "queue", s.name)
	}

	// The first delivery lifts the time limit, because the receipts can wait behind a whole prefetch of deliveries.
	limit, cancel := context.WithTimeout(ctx, s.broker.config.Timeout)
	defer cancel()
	wait, lift, release := linger.Liftable(s.feed.Stopping, limit)
	defer release()
	lift = sync.OnceFunc(lift)

	passedOver := s.passedOver // receive can add to it from here on
	frames := make([]stomp.Frame, len(s.reads))
	for i, from := range s.reads {
		h := from.header(passedOver)
		if s.transforms {
			h["transformation"] = transformation
		}
		frames[i], _ = conn.Subscription(h, func(f stomp.Frame) { lift(); n.receive(f, from) })
	}

	if err := cmp.Or(conn.Ask(wait, frames...)...); err != nil {
		n.stop()
		_ = n.wait()
		return nil, fmt.Errorf("read queue %q: %w", s.queue, s.explainSelector(err))
	}

	if s.topic != "" {
		go n.watchQueue()
	}
	if len(passedOver) > 0 && s.topic != "" {
		go n.watchLeftovers(passedOver)
	} else {
		history.SetLeftover(&s.broker.leftovers, s.name, nil)
	}
	return n, nil
}

func (n *session) receive(f stomp.Frame, from stream) {
	if !n.enter() {
		return
	}

	payload, isText, err := n.content(f)
	if err != nil {
		if n.stopping.Err() == nil {
			n.giveBack(f, err)
		}
		n.leave()
		return
	}

	msg := incoming(f.Header, n.source)
	if msg.Payload = payload; isText && msg.Metadata[jmsmeta.ContentType] == "" {
		msg.Metadata[jmsmeta.Text] = "true"
	}
	n.markSelected(msg.Metadata)

	ack := stomp.Frame{Command: "ACK", Header: stomp.Header{"id": f.Header["ack"]}}
	n.arrivals.Push(pump.Item{
		NoAckDeadline: true,

		Message: msg,
		Delivery: broker.Delivery{
			Broker: n.broker.name, Queue: n.name, Route: n.topic,
			Redelivered: f.Header["redelivered"] == "true", Stopping: n.stopping,
		},
		Done: func(acked bool) {
			if acked {
				n.hasAcked.Store(true)
			}
			if acked && n.gathersAcks && !from.grouped {
				n.conn.SendSoon(ack)
			} else if acked {
				n.conn.Send(ack)
			}
			n.leave()
		},
	})
}

// enter counts a message, unless the session stops.
func (n *session) enter() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.stopping.Err() != nil {
		return false
	}
	n.pending++

	return true
}

func (n *session) leave() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.pending--; n.pending == 0 && len(n.idle) == 0 {
		n.idle <- struct{}{}
	}
}

func (n *session) busy() bool {
	n.mu.Lock()
	defer n.mu.Unlock()

	return n.pending > 0
}

// wait ends the session when it stops and all acks are sent. It returns why the connection broke, if it did.
func (n *session) wait() error {
	<-n.stopping.Done()
	for n.conn.Ended().Err() == nil && n.busy() {
		select {
		case <-n.idle:
		case <-n.conn.Ended().Done():
		}
	}

	broken := context.Cause(n.conn.Ended())
	if broken != nil || !n.hasAcked.Load() {
		n.conn.Close()
	} else if err := n.conn.CloseWithin(lastAcks); err != nil {
		n.broker.config.Logger.Warn("the broker has not confirmed the last acks, so their messages may come again",
			"queue", n.name, "err", err)
	}
	if n.side != nil {
		n.side.Close()
	}
	if n.renewal != nil {
		n.renewal.Stop()
	}
	if n.overflow.IsSet() { // some may be gone by now
		n.overflow.Tell("")
		n.passedOver = nil
	}
	n.transforms = n.transforms && broken == nil

	return broken
}
