package artemis

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/amqpraw"
)

// suspectAfter is the number of failed deliveries from which a message is the only one that its session holds. A crash
// counts against all messages that a process holds, so max-delivery-attempts would remove the neighbours of a poison
// message with it.
const suspectAfter = 2

// rescanEvery is how long a session reads the broker's dead letters. The broker passes over a letter whose group
// belongs to the collector of another queue, and may offer it again only to a new link. Other nodes may have
// letters, too.
const rescanEvery = 30 * time.Second

// session is one connection of a subscription. It never rejects a message. Closing its link returns the unsettled
// messages in their order, and counts no delivery attempt.
type session struct {
	*subscription

	conn     *connection
	receiver *amqp.Receiver
	node     nodeName
	info     queueInfo // at its start; zero unless the session reads a topic, and the broker has told

	stopping context.Context
	stop     context.CancelFunc
	arrivals *pump.Prefetch
	pending  sync.WaitGroup // messages in arrivals or in the feed
	accepted atomic.Uint32
	hasAcked atomic.Bool
	retiring atomic.Bool // it takes no more messages

	credit       creditBalance
	unsettled    atomic.Int64
	holdsBuckets atomic.Bool

	unpin, recheck sync.Once // each ends the session after a while
}

func (s *subscription) open(ctx context.Context) (*session, error) {
	conn, err := s.broker.dialFor(ctx, s.source)
	if err != nil {
		return nil, err
	}

	receiver, found, err := s.broker.attach(ctx, conn, s.source)
	s.judgeAbsence(ctx, conn, found, err)
	if err != nil {
		conn.Close()
		return nil, err
	}

	n := &session{subscription: s, conn: conn, receiver: receiver}
	if s.topic != "" {
		if found.created { // the broker's address settings decide whether a new queue is exclusive
			found.queues, _ = conn.manager.queues(ctx, s.address)
		}
		n.info, _ = s.among(found.queues)
		if !found.created {
			n.info.Consumers++ // the count precedes the attach
		}
		n.noteVisit(ctx)
		n.noteGroupRisk()
		n.checkSelector()
	}
	conn.manager.release()

	return n, nil
}

// noteGroupRisk records whether the queue is exclusive, and a warning if it is not. There, Artemis passes on the groups of a
// consumer that has ended without waiting until the consumer's messages are back in the queue.
func (n *session) noteGroupRisk() {
	if n.info.Name == "" {
		return // the broker has not answered, so its last answer stands
	}

	n.broker.exclusive.Set(n.name, n.info.Exclusive)

	risk := ""
	if n.broker.groups && !n.info.Exclusive {
		risk = "Artemis can reorder a message group when one of several instances crashes: " +
			"stop them all and make the queue exclusive on the broker, or number the messages and set Options.Order"
	}
	if risk != n.risk {
		n.risk = risk
		n.broker.risks.Set(n.name, risk)
	}
}

// run returns why the link broke, or nil after an orderly end. Only an orderly end waits for running handlers.
func (n *session) run() error {
	defer n.conn.Close()

	history.SetLeftover(&n.broker.leftovers, n.name, nil)
	n.stopping, n.stop = context.WithCancel(n.feed.Stopping)
	n.arrivals = n.feed.NewPrefetch(n.stopping, n.stop)
	if n.topic != "" {
		go n.watch(n.stopping)
	} else if n.diedIn != "" || len(n.broker.nodes) > 1 {
		defer time.AfterFunc(rescanEvery, n.stop).Stop()
	}
	err := n.receive()
	n.stop()
	if err == nil {
		n.pending.Wait()
		n.closeLink()
	}

	return readable(err)
}

// closeLink waits for the broker's answer, which shows that it has read all earlier acks.
func (n *session) closeLink() {
	ctx, cancel := context.WithTimeout(context.Background(), goodbye)
	defer cancel()

	if err := n.receiver.Close(ctx); err != nil && n.hasAcked.Load() {
		n.broker.config.Logger.Warn("the broker has not confirmed the last acks, so their messages may come again",
			"queue", n.name, "err", err)
	}
}

// receive takes one message at a time until it meets one that is no suspect. At a later suspect, the session retires.
func (n *session) receive() error {
	n.grant(1)
	for prefetches := false; ; {
		received, err := n.receiver.Receive(n.stopping, nil)
		switch {
		case n.stopping.Err() != nil:
			return nil //nolint:nilerr // this is the orderly end
		case err != nil:
			return err
		case n.retiring.Load():
			continue
		}

		m := amqpraw.Decode(received)
		if truncated(m) {
			n.passOver(received, m)
			continue
		}

		suspect := m.Header.DeliveryCount >= suspectAfter && n.topic != ""
		if suspect && prefetches {
			n.retire()
			continue
		}
		if !suspect && !prefetches {
			prefetches = true
			n.grant(n.prefetch - 1)
		}
		n.push(received, m, suspect)
	}
}

// passOver leaves a truncated message in its queue. Without a dead letter address, the broker would drop a rejected
// message. The next session shows whether it is still there.
func (n *session) passOver(received *amqp.Message, m *amqpraw.Message) {
	const why = "Artemis truncates a compressed BytesMessage for AMQP, so it stays in its queue: take it out with a " +
		"Core client, and turn its producer's compressLargeMessage off"

	n.broker.config.Logger.Error(why, "queue", n.name, "jms_message_id", idText(m.Properties.MessageID))
	history.SetLeftover(&n.broker.leftovers, n.name, errors.New(why))
	n.recheck.Do(func() { time.AfterFunc(5*time.Minute, n.stop) })

	if n.receiver.ModifyMessage(n.conn.ended, received, &amqp.ModifyMessageOptions{UndeliverableHere: true}) == nil {
		n.grant(1)
	}
	n.settleCredit()
}

// retire ends the session when the messages in the feed are done.
func (n *session) retire() {
	n.retiring.Store(true)
	go func() {
		n.pending.Wait()
		n.stop()
	}()
}

func (n *session) grant(credit uint32) {
	if n.stopping.Err() == nil && !n.retiring.Load() && n.credit.add(credit) {
		_ = n.receiver.IssueCredit(credit) // it fails only with automatic credit, or during a drain
	}
}

// settleCredit ends a session whose credit has run out.
func (n *session) settleCredit() {
	if n.credit.settle() {
		n.stop()
	}
}

func (n *session) push(received *amqp.Message, m *amqpraw.Message, suspect bool) {
	msg := incoming(m)
	if n.diedIn != "" {
		noteDeath(m, n.source, msg.Metadata)
	}

	d := broker.Delivery{
		Broker: n.broker.name, Queue: n.name, Route: n.topic, Stopping: n.stopping,
		Redelivered: m.Header.DeliveryCount > 0 || n.inDoubt > 0, // the broker does not count every lost connection
	}
	n.inDoubt -= min(1, n.inDoubt)
	group := m.Properties.GroupID
	if group != nil && n.broker.groups && n.topic != "" {
		d.Lane = *group
	}
	if group != nil {
		n.noteGroup(m.Properties.GroupSequence)
	}

	received.Data = nil // its ack does not need the body, which may have to leave the memory
	n.unsettled.Add(1)
	n.pending.Add(1)
	n.arrivals.Push(pump.Item{Message: msg, Delivery: d, NoAckDeadline: true, Done: func(acked bool) {
		defer n.pending.Done()
		defer n.settleCredit()
		if acked {
			n.hasAcked.Store(true)
			n.unsettled.Add(-1)
		}
		if !acked || n.receiver.AcceptMessage(n.conn.ended, received) != nil {
			return
		}

		if suspect {
			n.grant(1)
		} else if n.accepted.Add(1)%n.creditStep == 0 {
			n.grant(n.creditStep)
		}
		if group != nil && n.diedIn != "" { // while this link has the group, no other queue's collector gets its letters
			n.unpin.Do(func() { time.AfterFunc(time.Second, n.stop) })
		}
	}})
}
