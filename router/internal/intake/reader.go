// Package intake passes the messages of a Watermill subscription to a feed, and acks each after its handler has.
package intake

import (
	"cmp"
	"context"
	"log/slog"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/transport/pump"
)

// Reader reads one topic, through one subscription at a time.
type Reader struct {
	// StandInFor takes the place of itemOf for the messages of Subscription.Unreadable.
	StandInFor func(msg *message.Message) pump.Item

	feed   *pump.Feed
	itemOf func(msg *message.Message) pump.Item
	logger *slog.Logger

	taken chan struct{} // has one entry for each message in the feed
	late  lateAcks
}

// NewReader returns a Reader that keeps at most limit messages in the feed. itemOf leaves Done and Stopping to the Reader.
func NewReader(feed *pump.Feed, limit int, itemOf func(msg *message.Message) pump.Item, logger *slog.Logger) *Reader {
	return &Reader{feed: feed, itemOf: itemOf, logger: logger, taken: make(chan struct{}, limit)}
}

// Read returns when reading ends, or the subscription's channel is closed. reading must end when the feed stops.
func (r *Reader) Read(reading context.Context, s *Subscription) {
	for {
		select {
		case r.taken <- struct{}{}:
		case <-reading.Done():
			return
		}

		select {
		case msg, open := <-s.Messages:
			if open {
				r.push(reading, s, msg, r.itemOf)
				continue
			}
		case msg := <-s.Unreadable:
			r.push(reading, s, msg, r.StandInFor)
			continue
		case <-reading.Done():
		}
		<-r.taken

		return
	}
}

func (r *Reader) push(reading context.Context, s *Subscription, msg *message.Message, itemOf func(*message.Message) pump.Item) {
	if s.StockAMQP && watermillcheck.RejectPhantom(msg, r.logger) {
		<-r.taken
		return
	}

	held := msg.Context() // ends when the Pub/Sub takes the message back
	item := itemOf(msg)
	if r.late.take(item.Message) {
		msg.Ack()
		<-r.taken
		return
	}

	stopping, cancel := context.WithCancelCause(reading)
	stop := func() { cancel(cmp.Or(s.Context.Err(), inbound.ErrTakenBack)) }
	unlinkMessage := context.AfterFunc(held, stop)
	unlinkSubscription := context.AfterFunc(s.Context, stop)
	item.Delivery.Stopping = stopping

	item.Done = func(acked bool) {
		defer s.unsettled.Done()
		unlinkMessage()
		unlinkSubscription()
		stop()

		switch {
		case !acked && reading.Err() != nil:
			s.release(msg)
		case !acked:
			msg.Nack()
		case held.Err() != nil && s.Context.Err() == nil:
			r.late.add(item.Message)
			r.logger.Warn("a message was settled after the Pub/Sub had taken it back, so it comes again: "+
				"if this repeats, raise the Pub/Sub's ack deadline", "queue", item.Delivery.Queue, "message_uuid", item.Message.UUID)
			msg.Ack()
		default:
			msg.Ack()
			s.acks.add(held.Done())
		}
		<-r.taken
	}

	s.unsettled.Add(1)
	r.feed.Push(item)
}
