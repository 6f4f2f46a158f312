package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var (
	errBroken  = errors.New("broken")
	errDown    = &inbox.Error{Op: "claim", Class: driver.Down, Err: errors.New("connection refused")}
	errConfig  = &inbox.Error{Op: "claim", Class: driver.Config, Err: errors.New("no such table")}
	errUndone  = &inbox.Error{Op: "commit", Class: driver.Transient, Claimed: true, Err: errors.New("deadlock")}
	errUnknown = &inbox.Error{Op: "commit", Class: driver.Unknown, Claimed: true, Err: driver.ErrUnknownCommit}
	errPaused  = &inbox.Error{Op: "claim", Class: driver.Down, Err: fmt.Errorf("%w: ann, since noon: migration", inbox.ErrPaused)}
)

// delivered is a delivery whose broker is in memory: it notes where the message went.
type delivered struct {
	inbox.Message // only Header is called: the tests replace Settler.once

	before wire.Facts
	delay  func(wait time.Duration) error // nil accepts
	dead   func() error                   // nil accepts

	settled, acked bool
	wait           time.Duration // of a delayed retry
	letter         wire.Facts    // of a dead letter
	facts          wire.Facts    // of a delayed retry
}

func (d *delivered) Register(context.Context) error { return nil }
func (d *delivered) CustomFingerprint() bool        { return false }
func (d *delivered) Fingerprint() ([]byte, error)   { return nil, nil }
func (d *delivered) Settle(ack bool)                { d.settled, d.acked = true, ack }

// Header returns what earlier deliveries wrote.
func (d *delivered) Header(name string) (any, bool) {
	headers := map[string]string{}
	d.before.Write(headers)
	if d.before.Redriven {
		headers[wire.HeaderRedrive] = "1"
	}
	if d.before.Trial {
		headers[wire.HeaderTrial] = "1"
	}
	v, ok := headers[name]
	return v, ok
}

func (d *delivered) Delay(_ context.Context, f wire.Facts, wait time.Duration) error {
	if d.delay != nil {
		if err := d.delay(wait); err != nil {
			return err
		}
	}
	d.facts, d.wait = f, wait
	return nil
}

func (d *delivered) DeadLetter(_ context.Context, f wire.Facts) error {
	if d.dead != nil {
		if err := d.dead(); err != nil {
			return err
		}
	}
	d.letter = f
	return nil
}

type noStore struct{ driver.Store }

func (noStore) MaxOpen() int { return 0 }

// newSettler returns a Settler whose runs end as run says. A run calls the handler first if
// called is true.
func newSettler(p Policy, log *slog.Logger, run func(attempt int) (inbox.Outcome, error)) *Settler {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	box, _ := inbox.New(noStore{}, inbox.Config{}) // that Config is valid
	s := New(Config{Inbox: box, Key: inbox.DefaultKey, Policy: p, PublishTimeout: time.Second, Logger: log})
	s.stopped = func(string, error) {}
	s.once = func(ctx context.Context, _ *inbox.Claim, _ Message, handle func(ctx context.Context) error) (inbox.Outcome, error) {
		out, err := run(inbox.Attempt(ctx))
		if e, ok := errors.AsType[*inbox.Error](err); !ok || e.Claimed {
			_ = handle(ctx) // the claim succeeded
		}
		return out, err
	}
	return s
}

func (s *Settler) one(ctx context.Context, d *delivered) *delivered {
	s.Delivery(ctx, "c", inbound.From(ctx), d, func(context.Context) error { return nil }).Settle()
	return d
}

func delays() Policy {
	p := DefaultPolicy()
	p.Delays = DefaultDelays()
	return p
}

func withAttempts(n int) Policy {
	p := delays()
	p.MaxAttempts = n
	return p
}
