package faults

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// single is the subject of Once. It calls the inbox itself.
type single[M any] struct {
	Handler

	t    testing.TB
	wire *wire
	msgs []parcel // more than one for a batch

	first, second function[M]
	found         answers
}

// parcel is a message with its key.
type parcel struct {
	msg any
	key string
}

// answers keeps what calls.Config.Find returned.
type answers struct{ msgs []*message.Message }

// Publish implements message.Publisher.
func (a *answers) Publish(_ string, msgs ...*message.Message) error {
	a.msgs = msgs
	return nil
}

// Close implements message.Publisher.
func (*answers) Close() error { return nil }

// openLedger replaces the inbox with one for calls.
func (s *single[M]) openLedger(d *database) error {
	ctx := s.t.Context()
	db, err := d.pool(s.wire)
	if err != nil {
		return err
	}
	s.t.Cleanup(func() { _ = db.Close() })

	l, err := calls.Open(ctx, db)
	if err != nil {
		return err
	}
	if s.Inbox, err = l.Inbox(s.Inbox, &s.found, "answers", shortened(*s.Calls)); err != nil {
		return err
	}

	return s.Inbox.Register(ctx, inbox.Consumer{Name: Consumer})
}

func (s *single[M]) prepare(story) error {
	defer s.wire.label(context.Background())() // the goroutines that a handler starts now are its own
	s.first, s.second, s.found.msgs = uniform[M](s.New()), uniform[M](s.New()), nil
	if s.first == nil {
		return errors.New("the handler is nil")
	}

	return nil
}

func (*single[M]) restartAlways() bool { return false }

func (s *single[M]) deliver(in story, once bool, r *result) {
	next := s.first
	if in.fate == loseAnswer { // it was the service that died
		next = s.second
	}
	s.settle(in, s.first, next, s.msgs, r, once)
}

func (s *single[M]) redeliver(r *result) {
	again := slices.Clone(s.msgs)
	for i := range again {
		again[i].msg = sentAgain(again[i].msg)
	}
	s.settle(story{}, s.second, s.second, again, r, false)
}

func (s *single[M]) conclude(r, clean *result) {
	switch {
	case r.uncertain:
		r.state[messages] = clean.state[messages]
	case s.found.msgs != nil:
		r.state[messages] = returned(s.found.msgs)
	}
}

// settle delivers the messages until they are settled, or only once. If the handler fails, next gets them. A
// batch that fails comes again as a batch after a restart. Otherwise, each of its messages comes alone.
func (s *single[M]) settle(in story, handler, next function[M], msgs []parcel, r *result, once bool) {
	for try := 1; len(msgs) > 1 && (try == 1 || in.fate == loseAnswer && try <= tries); try++ {
		left, called, err := s.together(handler, msgs, r)
		if err == nil {
			msgs = left
			break
		}
		if called {
			handler = next
		}
		if once {
			r.fails(err)
			return
		}
	}
	for _, p := range msgs {
		s.alone(handler, next, p, r, once)
	}
}

// together delivers a batch once. left are the messages that are not settled.
func (s *single[M]) together(handler function[M], msgs []parcel, r *result) (left []parcel, called bool, err error) {
	claims := make([]inbox.Claim, len(msgs))
	for i, p := range msgs {
		claims[i] = inbox.Claim{Consumer: Consumer, Key: p.key}
	}
	done, err := s.Inbox.DoBatch(s.t.Context(), Consumer, claims, func(ctx context.Context, claimed []int) error {
		called = true
		part := make([]parcel, len(claimed))
		for i, index := range claimed {
			part[i] = msgs[index]
		}
		return s.handle(ctx, handler, part, false, r)
	})
	for i, p := range msgs {
		if !done[i] {
			left = append(left, p)
		}
	}
	return left, called, err
}

// alone delivers one message until it is settled, or only once.
func (s *single[M]) alone(handler, next function[M], p parcel, r *result, once bool) {
	attempt := 1 // of the handler: it does not count if the message does not come that far
	for try, start := 1, time.Now(); ; {
		called := false
		ctx := inbound.WithSource(inbox.WithAttempt(s.t.Context(), attempt), asReceived(p.msg, s.Metadata))
		out, err := s.Inbox.Do(ctx, inbox.Claim{Consumer: Consumer, Key: p.key}, func(ctx context.Context) error {
			called = true
			return s.handle(ctx, handler, []parcel{p}, attempt > 1, r)
		})
		copyIsAtWork := out == inbox.Later && !errors.Is(err, txn.ErrNotYet)
		switch {
		case err == nil:
			return
		case copyIsAtWork && time.Since(start) < waits:
			time.Sleep(10 * time.Millisecond)
			continue
		case try == tries, once, inbox.ClassOf(err) == driver.Permanent:
			r.fails(err)
			return
		}
		if called {
			attempt, handler = attempt+1, next
		}
		try++
		time.Sleep(time.Millisecond) // the server may still end the lost transaction
	}
}

// handle calls the handler in a transaction.
func (s *single[M]) handle(ctx context.Context, handler function[M], msgs []parcel, redelivered bool, r *result) error {
	var produced []M
	received, acks := make([]any, len(msgs)), &acks{}
	err := s.wire.observe(ctx, r, func(ctx context.Context) (err error) {
		each := make([]context.Context, len(msgs))
		for i, p := range msgs {
			received[i], each[i] = receive(own(ctx, p.key), p.msg, s.Metadata, acks, redelivered)
		}
		if _, isMessage := received[0].(M); isMessage { // and no batch
			ctx = each[0]
		}

		produced, err = handler(ctx, join[M](received), each)
		return err
	}, func() *content { return returned(produced) })

	r.mu.Lock()
	defer r.mu.Unlock()
	for _, msg := range received {
		acks.look(msg)
	}
	if acks.by != nil {
		r.acked = acks.by
	}
	if err == nil {
		r.sharedID = sharedEventID(msgs, produced)
	}

	return err
}

// own returns the context of one message. That of a batch has a claim without a key.
func own(ctx context.Context, key string) context.Context {
	claim, ok := inbox.Current(ctx)
	if !ok { // a call
		return ctx
	}
	claim.Key = inbox.StoredKey(key)
	return context.WithValue(ctx, txn.ClaimKey{}, claim)
}
