package positions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ActionSet is the entry of the audit log for one partition.
const ActionSet = audit.ActionSetOffset

// How long, and how often, AwaitOwners looks at the rows. A killed owner keeps its partitions for its session timeout.
const (
	ownersWait = 2 * time.Minute
	ownersPoll = 250 * time.Millisecond
)

var errMoved = shown.Changedf("a position has changed since it was shown, so none was set: run the command again")

// Check returns the Refusals as one system.RefusalError, or nil.
func (p *Plan) Check() error {
	if all := Refusals(p.Request, p.Facts); len(all) > 0 {
		return system.Refusef("%s", advice.Join(all, "\n"))
	}

	return nil
}

// Apply stores all positions in one transaction, with their entries in the audit log. A rebuild deletes the claims
// before that, so an interrupted rebuild runs no record again.
func (p *Plan) Apply(ctx context.Context, n inbox.Note) error {
	if err := p.readState(ctx); err != nil {
		return err
	}
	if err := p.Check(); err != nil {
		return err
	}
	if err := p.checkAsShown(ctx); err != nil {
		return err
	}
	if !p.Request.Rebuild {
		return p.save(ctx, n)
	}

	err := p.forget(ctx, n)
	if err == nil {
		err = p.save(ctx, n)
	}
	if err != nil {
		return fmt.Errorf("%w. Claims may be deleted already: keep the consumer paused until this command succeeds", err)
	}

	return nil
}

// checkAsShown refuses a plan whose consumer or positions have changed. The transaction that saves the positions compares
// them again, but by then a rebuild has deleted the claims.
func (p *Plan) checkAsShown(ctx context.Context) error {
	d := p.subject.Database
	consumer, _, err := d.Inbox.Consumer(ctx, p.subject.Consumer.Name)
	if err != nil {
		return d.Explained(err)
	}
	if err := inboxlink.CheckConsumer(consumer, inboxlink.ConsumerVersion(p.subject.Consumer)); err != nil {
		return system.Refusef("%w", err)
	}

	rows, err := p.readRows(ctx)
	if err != nil {
		return err
	}
	for _, row := range rows {
		moved := func(m Move) bool { return m.From.Partition == row.Partition && m.From.Version != row.Version }
		if slices.ContainsFunc(p.Moves, moved) {
			return system.Refusef("%w", errMoved)
		}
	}

	return nil
}

// forget deletes what would make the consumer skip or refuse a record that it has handled.
func (p *Plan) forget(ctx context.Context, n inbox.Note) error {
	d := p.subject.Database
	name := p.subject.Consumer.Name

	if err := purgeAll(ctx, d.Inbox, name, n); err != nil {
		return d.Explained(err)
	}
	left, err := d.Inbox.Stats(ctx, name)
	if err != nil {
		return d.Explained(err)
	}
	if left.Claims > 0 {
		return system.Refusef("%s still has %s, because another purge runs, or their times are not in UTC: "+
			"try again in a minute, or delete its rows from the table of claims", name, advice.Plural(left.Claims, "claim"))
	}

	if d.Groups == nil {
		return nil
	}

	return d.Explained(numbering.ResetGroups(ctx, d.Link.Outbox, name))
}

// purgeAll outwaits the lease of a purge whose process was killed.
func purgeAll(ctx context.Context, box *inbox.Inbox, consumer string, n inbox.Note) error {
	const patience = 70 * time.Second
	none := func(_ context.Context, claims []inbox.Claim) ([]bool, error) { return make([]bool, len(claims)), nil }

	began := time.Now()
	for {
		done, err := box.Purge(ctx, consumer, inbox.PurgeOptions{Keep: time.Nanosecond, Stay: none, Note: n})
		if err != nil || !done.Busy || time.Since(began) > patience {
			return err
		}
		if err := backoff.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
}

func (p *Plan) save(ctx context.Context, n inbox.Note) error {
	d := p.subject.Database
	log, err := d.Link.Outbox.Beside(ctx, "sekali_actions")
	if err != nil {
		return d.Explained(err)
	}

	err = d.Link.Outbox.Write(ctx, func(q *sqldb.Tx) error {
		for _, m := range p.Moves {
			if !offsets.Save(q, m.To) && q.Err == nil {
				return errMoved
			}
			q.Action(log.Schema, driver.Action{
				ID: n.ID, Who: n.Who, Why: n.Why,
				Action: ActionSet, Consumer: p.subject.Consumer.Name, Detail: m.String(),
			})
		}

		return nil
	})
	if errors.Is(err, errMoved) {
		return system.Refusef("%w", errMoved)
	}

	return d.Explained(err)
}

// AwaitOwners returns when no instance has records of the old positions in memory. Such records would run first after
// a resume. An owner of any release writes a row once more when it has taken the new position.
func (p *Plan) AwaitOwners(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, ownersWait)
	defer cancel()

	untaken := func(row offsets.Position) bool {
		return slices.ContainsFunc(p.Moves, func(m Move) bool {
			return m.To.Partition == row.Partition && (row.Version == m.To.Version+1 || row.Stopped != "")
		})
	}
	for p.Facts.Running {
		rows, err := p.readRows(ctx)
		if err != nil || !slices.ContainsFunc(rows, untaken) {
			return err
		}
		if err := backoff.Sleep(ctx, ownersPoll); err != nil {
			return err
		}
		if err := p.readConsumer(ctx); err != nil {
			return p.subject.Database.Explained(err)
		}
	}

	return nil
}
