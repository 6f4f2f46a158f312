package positions

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// readState reads the facts that can change while an operator looks at the plan.
func (p *Plan) readState(ctx context.Context) error {
	steps := []func(context.Context) error{p.readConsumer, p.readRecovery}
	if p.Request.Rebuild {
		steps = append(steps, p.countStored, p.countLetters, p.countHeld)
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return p.subject.Database.Explained(err)
		}
	}

	return nil
}

func (p *Plan) readConsumer(ctx context.Context) error {
	box := p.subject.Database.Inbox
	c, _, err := box.Consumer(ctx, p.subject.Consumer.Name)
	if err != nil {
		return err
	}
	p.Facts.Consumer.PausedSince = c.PausedSince

	now, err := box.Clock(ctx)
	if err != nil {
		return err
	}
	p.Facts.Settling = max(0, c.PausedSince.Add(inboxlink.Of(box).PauseTakes).Sub(now))

	processes, err := box.Processes(ctx)
	p.Facts.Running = slices.ContainsFunc(processes, func(process inbox.Process) bool {
		named := process.Consumer == c.Name || slices.Contains(c.FormerNames, process.Consumer)
		return named && !process.Ended && process.Silent < 3*inbox.ReportEvery
	})

	return err
}

func (p *Plan) readRecovery(ctx context.Context) error {
	store, err := p.subject.Database.SentStore(ctx)
	if store == nil {
		return err
	}

	return p.subject.Database.Link.Outbox.Read(ctx, func(q *sqldb.Tx) {
		p.Facts.Recovering = store.RestoreIn(q).Phase != recovery.Done
	})
}

func (p *Plan) countStored(ctx context.Context) error {
	return p.subject.Database.Link.Outbox.Read(ctx, func(q *sqldb.Tx) {
		p.Facts.Stored = 0
		for _, s := range queued.Summarize(q) {
			if s.Broker == p.broker && s.Queue == p.queue {
				p.Facts.Stored += s.Rows
			}
		}
	})
}

func (p *Plan) countLetters(ctx context.Context) error {
	open := dlq.Filter{Consumer: p.subject.Consumer.Name, States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}}
	n, unread := p.subject.System.Of(p.subject.Database.Name).Count(ctx, open)
	if len(unread) > 0 {
		return unread[0]
	}
	p.Facts.Letters = n

	return nil
}

func (p *Plan) countHeld(ctx context.Context) error {
	p.Facts.Held = 0
	if p.subject.Database.Groups == nil {
		return nil
	}

	return p.subject.Database.Groups.EachHeld(ctx, p.subject.Consumer.Name, func(numbering.Held) error {
		p.Facts.Held++
		return nil
	})
}
