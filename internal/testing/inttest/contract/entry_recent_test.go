//go:build !against

package contract

// This file has what the program needs of features that older releases lack.

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

func notYet(err error, after time.Duration) error { return service.NotYet(err, after) }

// withGivingUp applies the settings GivesUpAt and MaxDelay to the options of the jobs.
func (p *program) withGivingUp(o service.Options) service.Options {
	o.MaxDelay = p.MaxDelay
	if p.GivesUpAt > 0 {
		o.MaxAttempts = p.GivesUpAt
		o.OnFailure = jobs.OnFailure(p.cancel)
	}

	return o
}

func (p *program) withKeepSent(c service.Config) service.Config {
	if p.Split {
		c.KeepSent = 7 * service.Day
	}

	return c
}

// bindOverlapping gives each job three handlers: the audit, one of the two that book it, and one that counts deposits.
func (p *program) bindOverlapping(key func(word string) service.Topic[job], work route, o service.Options) {
	all := o
	all.Match = service.MatchAll
	rest := o
	rest.Match = service.MatchRest

	service.Handle(p.app, key("*"), p.audit, all)
	service.Handle(p.app, key("*"), work.handle, rest)
	service.Handle(p.app, key(paymentType), work.handle, o)
	service.Handle(p.app, key("#"), p.countDeposit, all)
}

// audit runs before the handler that books a job, so each failure of that handler must roll it back.
func (p *program) audit(ctx context.Context, j job) error { return p.write(ctx, audits, j) }

// countDeposit writes before it skips a job, so that a missing rollback shows.
func (p *program) countDeposit(ctx context.Context, j job) error {
	if err := p.write(ctx, credits, j); err != nil || j.Amount > 0 {
		return err
	}

	return service.Skip
}
