package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// batch is how many orders the producer sends together.
const batch = 25

// resendAfter is the pause after a message that was not confirmed.
const resendAfter = 200 * time.Millisecond

// produce publishes the orders from s.From to s.To. Each line of its input is a number that raises s.To. It does
// not remember what it sent. After a kill, it begins again at the last order that its parent knows, and so sends
// some orders again.
func produce(ctx context.Context, s settings, w *fleet.Child) error {
	pub, closePublisher, err := newPublisher(s)
	if err != nil {
		return err
	}
	defer closePublisher() //nolint:contextcheck // it takes none

	next := s.From
	for lines, end := bufio.NewScanner(w.Input), s.To; ; {
		// The first copy comes at once. The second one comes at the end, long after the first one was handled.
		var late []*message.Message
		for ; next < end; next = min(next+batch, end) {
			var msgs []*message.Message
			for id := next; id < min(next+batch, end); id++ {
				o := newOrder(id, s.Messages, s.Poison)
				msg, err := newMessage(o)
				if err != nil {
					return err
				}
				msgs = append(msgs, msg)
				if o.copies() == 1 {
					continue
				}
				again, err := newMessage(o)
				if err != nil {
					return err
				}
				if id%2 == 0 {
					msgs = append(msgs, again)
				} else {
					late = append(late, again)
				}
			}
			if err := send(ctx, pub, msgs, w); err != nil {
				return err
			}
		}
		if err := send(ctx, pub, late, w); err != nil {
			return err
		}
		w.Tell(lineSent, end)
		if !lines.Scan() {
			return lines.Err()
		}
		if end, err = strconv.Atoi(lines.Text()); err != nil {
			return fmt.Errorf("orders to send: %w", err)
		}
	}
}

func newPublisher(s settings) (*rabbit.Publisher, func(), error) {
	conn, err := rabbit.NewConnection(s.Broker, rabbit.ConnectionConfig{ReconnectMax: time.Second})
	if err != nil {
		return nil, nil, err
	}
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topics: rabbit.PubSub(""), Timeout: 5 * time.Second})
	if err != nil {
		return nil, nil, errors.Join(err, conn.Close())
	}
	return pub, func() { _, _ = pub.Close(), conn.Close() }, nil
}

// spared is how many orders there are for each one that is not sent again before the end.
const spared = 7

// resend publishes one more copy of some orders that were sent before.
func resend(ctx context.Context, s settings, w *fleet.Child) error {
	pub, closePublisher, err := newPublisher(s)
	if err != nil {
		return err
	}
	defer closePublisher() //nolint:contextcheck // it takes none
	var msgs []*message.Message
	for id := s.From; id < s.To; id += s.Every {
		if s.Every > 1 && id%spared == 0 {
			continue
		}
		msg, err := newMessage(newOrder(id, s.Messages, s.Poison))
		if err != nil {
			return err
		}
		msgs = append(msgs, msg)
	}
	for part := range slices.Chunk(msgs, batch) {
		if err := send(ctx, pub, part, w); err != nil {
			return err
		}
	}
	return nil
}

// newMessage returns a new message for each copy of an order. Only their event_id is the same.
func newMessage(o order) (*message.Message, error) {
	payload, err := json.Marshal(o)
	if err != nil {
		return nil, err
	}
	msg := message.NewMessage(watermill.NewUUID(), payload)
	msg.Metadata.Set("event_id", o.eventID())
	return msg, nil
}

// send publishes messages again until the broker has confirmed each of them. So there can be copies, which the
// inbox skips.
func send(ctx context.Context, pub *rabbit.Publisher, msgs []*message.Message, w *fleet.Child) error {
	for len(msgs) > 0 {
		var left []*message.Message
		var why error
		for i, err := range pub.PublishEach(ctx, topic, msgs...) {
			if err != nil {
				left, why = append(left, msgs[i]), err
				continue
			}
			w.Tell(linePublished)
		}
		if msgs = left; why == nil {
			continue
		}
		w.Log.Warn("sending again", "messages", len(left), "err", why)
		select {
		case <-time.After(resendAfter):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}
