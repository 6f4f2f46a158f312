package sekalitest

import (
	"cmp"
	"log/slog"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Once tests that the message takes effect once, whatever happens to the connection and however often
// the broker delivers the message. It needs no assertion. For a handler of batches, msg is a batch.
//
// handler makes the handler of your service on a pool of the test. Once calls it again and again, as a
// service that is started again. effects count what happens outside of the database.
func Once[DB, M any, H Handler[M]](t testing.TB, s *Service[DB], msg M, handler func(db DB) H, effects ...*Counter) {
	t.Helper()
	test(t, s, msg, nil, handler, effects)
}

// OnceCall is Once for a handler that calls another service, see package calls. c is what you pass to
// HandleCall. Its Timeout is 2 s here, FindAfter at most that, and Rate is off, because the test waits for them.
//
// Let your fake of the other service count the calls in effects. OnceCall also lets their answers get lost.
func OnceCall[DB, M any, H Handler[M]](t testing.TB, s *Service[DB], msg M, c calls.Config, handler func(db DB) H, effects ...*Counter) {
	t.Helper()
	test(t, s, msg, &c, handler, effects)
}

func test[DB, M any, H Handler[M]](t testing.TB, s *Service[DB], msg M, c *calls.Config, handler func(db DB) H, effects []*Counter) {
	t.Helper()
	p, err := s.take()
	if err != nil {
		t.Fatalf("sekalitest: %v", err)
	}
	defer func() {
		if !p.wire.started.Load() { // or the goroutine may still write to the database
			s.leave(p)
		}
	}()
	b := &bench[DB, M]{place: p, t: t, effects: effects, start: func() function[M] { return uniform[M](handler(p.db)) }}
	for _, one := range split(msg) {
		key, err := keyOf(cmp.Or(s.Key, inbox.DefaultKey), one)
		if err != nil {
			t.Fatalf("sekalitest: %v", err)
		}
		b.msgs = append(b.msgs, parcel{one, key})
	}
	if len(b.msgs) == 0 {
		t.Fatalf("sekalitest: the batch is empty: give it two messages or more")
	}
	if err := p.database.startTest(t.Context()); err != nil {
		t.Fatalf("sekalitest: %v", err)
	}
	if c != nil {
		if err := b.makesCalls(*c); err != nil {
			t.Fatalf("sekalitest: %v", err)
		}
	}
	if failure := b.test(); failure != "" {
		t.Errorf("\n%s", failure)
	}
	if len(b.vary) > 0 {
		t.Logf("sekalitest: compared only in part, because they differ between undisturbed runs: %s", b.vary)
	}
	if c != nil && c.Find != nil {
		t.Logf("sekalitest: not checked: that the search of the real service lags at most FindAfter (%s)", c.FindAfter)
	}
	if len(effects) == 0 {
		t.Logf("sekalitest: not compared: effects outside of the database, because the test has no Counter")
	}
}

// bench is one test.
type bench[DB, M any] struct {
	*place[DB]

	t       testing.TB
	msgs    []parcel // more than one for a batch
	start   func() function[M]
	effects []*Counter
	calls   *ledger // nil if the handler makes no calls
	vary    nature
	clean   *result
}

// parcel is a message with its key.
type parcel struct {
	msg any
	key string
}

// ledger is what a test of calls needs.
type ledger struct {
	box   *inbox.Inbox
	found []*message.Message // the answer that Config.Find returned

	resolves bool // Remembers or Find is set, so one lost answer needs no operator
}

// callTimeout is how long a message waits if the answer to its call was lost.
const callTimeout = 2 * time.Second

// makesCalls prepares the test of a handler that makes calls.
func (b *bench[DB, M]) makesCalls(c calls.Config) error {
	ctx := b.t.Context()
	c.Timeout, c.Logger = callTimeout, slog.New(slog.DiscardHandler)
	c.FindAfter, c.Rate = min(c.FindAfter, callTimeout), 0
	db, err := b.database.pool(b.wire)
	if err != nil {
		return err
	}
	b.t.Cleanup(func() { _ = db.Close() })
	l, err := calls.Open(ctx, db)
	if err != nil {
		return err
	}
	b.calls = &ledger{resolves: c.Remembers > 0 || c.Find != nil}
	if b.calls.box, err = l.Inbox(b.box, b.calls, "answers", c); err != nil {
		return err
	}
	return b.calls.box.Register(ctx, inbox.Consumer{Name: consumer})
}

// Publish implements message.Publisher.
func (l *ledger) Publish(_ string, msgs ...*message.Message) error {
	l.found = msgs
	return nil
}

// Close implements message.Publisher.
func (*ledger) Close() error { return nil }
