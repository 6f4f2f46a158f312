package sekalitest

import (
	"cmp"
	"context"
	"testing"

	"github.com/sekali-mq/sekali/internal/sekalitest/faults"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Handler is what Once can test: a handler of Watermill with or without messages that it returns, a
// handler of plain AMQP, and a func for inbox.Do with an event of your own. For a handler of batches, M is
// []*message.Message or []amqp.Delivery.
type Handler[M any] interface {
	~func(msg M) error | ~func(msg M) ([]M, error) | ~func(ctx context.Context, msg M) error |
		~func(ctx context.Context, msgs M, each []context.Context) error
}

// Once tests that the message takes effect once, whatever happens to the connection and however often
// the broker delivers the message. It needs no assertion. For a handler of batches, msg is a batch.
//
// handler makes the handler of your service on a pool of the test. Once calls it again and again, as a
// service that is started again. effects count what happens outside of the database.
//
// A write through the pool is reported like this:
//
//	stock.go:31 writes to log outside of the message's transaction.
//	      INSERT INTO log VALUES ('reserved')
//	The write stays if something fails afterwards, and happens again with the next delivery. Write through the transaction of the message: tx, err := inbox.Tx(ctx), or pgxinbox.Tx(ctx) with pgx.
//
//	How it was found: the connection was cut at the statement COMMIT of the inbox, before the database got it. So the message failed, and nothing of it may stay.
//	  log has, and should not have:
//	      what=reserved
func Once[DB, M any, H Handler[M]](t testing.TB, s *Service[DB], msg M, handler func(db DB) H, effects ...*Counter) {
	t.Helper()
	test(t, s, msg, nil, handler, effects)
}

// OnceCall is Once for a handler that calls another service, see package calls. c is what you pass to
// HandleCall. Its Timeout is 2 s here, FindAfter at most that, and Rate is off, because the test waits for them.
//
// Let your fake of the other service count the calls in effects. OnceCall also lets their answers get lost. With
// MayRepeat, it accepts repeats and demands one effect. Package servicetest tests the typed handlers of service.HandleCall.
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
		if p.Reusable() {
			s.leave(p)
		}
	}()

	counters := make([]*faults.Counter, len(effects))
	for i, e := range effects {
		counters[i] = (*faults.Counter)(e)
	}

	faults.Once(t, p.Place, msg, faults.Handler{
		Inbox: p.box, Key: cmp.Or(s.Key, inbox.DefaultKey), Metadata: s.Metadata, Calls: c, Effects: counters,
		New: func() any { return handler(p.db) },
	})
}
