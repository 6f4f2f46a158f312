package engine

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// The waits between two tries of a step.
const firstWait, longestWait = 100 * time.Millisecond, time.Second

// Patience repeats the steps of a start while the broker is unavailable. It is safe for concurrent use.
type Patience struct {
	// Silence is how long a broker may leave a login unanswered before it counts as unavailable.
	Silence time.Duration
	// Waits is called with the cause before each wait.
	Waits func(cause error)

	waited atomic.Bool
}

// Step is a part of a start that needs the broker.
type Step struct {
	// Broker is asked for a login before each try. Defaults to nil: only the Limit shows an outage.
	Broker broker.Broker
	// Try is called again after an error that came of an outage. Defaults to nil: the step only logs in.
	Try func() error
	// Limit is the time after which Try gives up.
	Limit time.Duration
	// BeforeWait is called once, before the step waits for the first time. Its error ends the step. Defaults to nil.
	BeforeWait func() error
}

// Do runs a step until it succeeds, is refused, or ctx ends. A nil Patience calls Try once.
func (p *Patience) Do(ctx context.Context, s Step) error {
	if s.Try == nil {
		s.Try = func() error { return nil }
	}
	if p == nil {
		return s.Try()
	}

	for waits := backoff.New(firstWait, longestWait); ; s.BeforeWait = nil {
		retry, err := p.try(ctx, s)
		switch {
		case err != nil && ctx.Err() != nil:
			return context.Cause(ctx)
		case !retry:
			return err
		case s.BeforeWait != nil:
			if err := s.BeforeWait(); err != nil {
				return err
			}
		}

		p.waited.Store(true)
		p.Waits(err)
		if backoff.Sleep(ctx, waits.Next()) != nil {
			return context.Cause(ctx)
		}
	}
}

func (p *Patience) try(ctx context.Context, s Step) (retry bool, err error) {
	if retry, err := p.connect(ctx, s.Broker); err != nil {
		return retry, err
	}

	began := time.Now()
	if err = s.Try(); err == nil {
		return false, nil
	}

	switch class := inbox.ClassOf(err); {
	case class == driver.Config:
		return false, err
	case time.Since(began) >= s.Limit:
		return true, err
	case p.waited.Load() && (class == driver.Down || class == driver.Transient):
		return true, err // the application serves by now, so an outage of the database must not end it either
	}

	retry, _ = p.connect(ctx, s.Broker) // the connection may have broken under the step
	return retry, err
}

func (p *Patience) connect(ctx context.Context, b broker.Broker) (retry bool, err error) {
	c, ok := broker.As[broker.Connector](b)
	if !ok {
		return false, nil
	}

	ctx, cancel := context.WithTimeout(ctx, p.Silence)
	defer cancel()
	return c.Connect(ctx)
}
