package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	joining "github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/message/encodetrace"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	header "github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// turn is the way of one copy of a job through a service, with all its retries. It is an Observer.
type turn struct {
	wire   *wire
	result *result
	once   bool // a failed attempt is not retried
	limit  int  // of failed runs

	lastAttempt bool // see job.lastAttempt

	mu       sync.Mutex
	giveUp   context.CancelFunc // ends a delivery that the service retries by itself
	called   bool
	failures int
	err      error // the latest
	final    bool  // nothing is retried after it
	back     []post
	encoded  []*message.Message // in the latest run

	on        *instance // of the latest delivery
	disturbed bool      // an injected fault has hit the latest run
	isPending bool      // a run has left a message pending
}

// Observe implements Observer.
func (t *turn) Observe(ctx context.Context, run func(ctx context.Context) error) error {
	defer joining.WatchRefusals(t.result.noteRefusal)()
	t.locked(func() { t.called, t.encoded = true, nil })

	struckBefore := t.wire.hasStruck()
	err := t.wire.observe(withTurn(ctx, t), t.result, run, t.produced)
	disturbed := !struckBefore && t.wire.hasStruck()
	t.locked(func() { t.disturbed = disturbed })

	if err == nil || errors.Is(err, inbox.Skip) || errors.Is(err, txn.ErrNotYet) && !disturbed {
		return err
	}
	if t.lastAttempt && !disturbed {
		err = inbox.Permanent(err)
	}

	t.locked(func() {
		t.err = err
		if t.failures++; t.failures >= t.limit {
			t.final = true
			t.giveUp()
		}
	})

	return err
}

func (t *turn) produced() (c *content) {
	t.locked(func() { c = returned(t.encoded) })
	return c
}

func (t *turn) locked(fn func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	fn()
}

// Reached implements Observer.
func (t *turn) Reached(handler string) {
	t.result.mu.Lock()
	defer t.result.mu.Unlock()
	t.result.reached = append(t.result.reached, handler)
}

// noteEncoded is an encodetrace.Hook.
func (t *turn) noteEncoded(e encodetrace.Event) {
	t.locked(func() { t.encoded = append(t.encoded, e.Message.Copy()) })
	if e.EventID == nil {
		return
	}

	first := issue(e)
	t.result.mu.Lock()
	defer t.result.mu.Unlock()
	t.result.ids = append(t.result.ids, first)
}

// retry takes a message back from the service. It may come again at once, and any number of times. A pending message stays with
// the test, unless it is pending because of an injected fault.
func (t *turn) retry(p post) {
	metadata := p.msg.Metadata
	delete(metadata, header.HeaderNotBefore)
	delete(metadata, header.HeaderWaits)
	delete(metadata, header.HeaderFirstFailure) // it would begin the time for NotYet
	isPending := header.PendingOf(metadata.Get).Waits()

	var stays bool
	t.locked(func() {
		stays = isPending && !t.disturbed
		if stays {
			t.isPending = true
			return
		}

		t.back = append(t.back, p)
		hasFailed := isPending || cmp.Or(metadata[header.HeaderAttempt], "0") != "0"
		t.final = t.final || t.once && hasFailed
		if text := metadata[header.HeaderLastError]; t.err == nil && text != "" {
			t.err = errors.New(text)
		}
	})

	if stays {
		t.result.mu.Lock()
		defer t.result.mu.Unlock()
		t.result.pending = append(t.result.pending, p)
	}
}

// deadLetter turns the reason of a letter back into an error.
func (t *turn) deadLetter(msg *message.Message) {
	reason := msg.Metadata[header.HeaderReason]
	err := inbox.Permanent(errors.New(reason))

	switch failure := errortext.Failure(reason); {
	case failure.Uncertain():
		err = fmt.Errorf("%w (%w)", err, calls.ErrUncertain)
	case failure.Split():
		err = inbox.ErrSplit
	}

	t.locked(func() { t.err, t.final = err, true })
}

// settle delivers messages of one queue until they are done. After the handler has failed, next gets them.
func (t *turn) settle(posts []post, on, next *instance, redelivered bool) error {
	for began := time.Now(); ; redelivered = true {
		failures := t.failures
		if err := t.deliver(posts, on, redelivered); err != nil {
			return err
		}

		posts, t.back = t.back, nil
		switch {
		case t.final, len(posts) > 0 && time.Since(began) > waits:
			return cmp.Or(t.err, errTooLong)
		case len(posts) == 0 && t.isPending:
			return errPending
		case len(posts) == 0:
			return nil
		case t.called:
			on = next
		}
		t.pause(failures)
	}
}

// pause is short after a failure, when the server may still end a lost transaction. Otherwise, the message waits for a
// copy or for the Timeout of a call.
func (t *turn) pause(failuresBefore int) {
	const afterFailure, whileWaiting = time.Millisecond, 40 * time.Millisecond
	if t.failures > failuresBefore {
		time.Sleep(afterFailure)
	} else {
		time.Sleep(whileWaiting)
	}
}

// deliver hands messages to an instance at once, and waits for their acks.
func (t *turn) deliver(posts []post, on *instance, redelivered bool) error {
	stopping, giveUp := context.WithTimeout(context.Background(), waits)
	defer giveUp()
	t.locked(func() {
		t.giveUp = giveUp
		t.on = on
	})

	var batch sync.WaitGroup
	batch.Add(len(posts))
	msgs := make([]*message.Message, len(posts))
	for i, p := range posts {
		c, msg := on.consumers[p.queue], p.msg.Copy()
		msg.Payload = slices.Clone(msg.Payload)
		msg.SetContext(withTurn(c.ctx, t))
		delivery := broker.Delivery{Queue: p.queue, Route: p.route, Redelivered: redelivered, Stopping: stopping}
		delivery.Lane = c.deliveryLane(msg)
		broker.SetDelivery(msg, delivery)
		inbound.From(msg.Context()).Batch = &batch
		msgs[i] = msg
		c.out <- msg
	}

	stuck := time.After(waits + answerTimeout)
	for i, msg := range msgs {
		select {
		case <-msg.Acked():
		case <-msg.Nacked():
			t.locked(func() { t.back = append(t.back, posts[i]) })
		case <-stuck:
			return fmt.Errorf("the handler has not returned after %s: pass its context to everything that waits", waits)
		}
	}

	return nil
}
