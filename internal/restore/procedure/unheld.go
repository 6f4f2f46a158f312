package procedure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/ledgers"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// A consumer of Kafka without KeepSent obeys no recovery, and derives no IDs. To read its records again is still
// correct if all its effects were in the restored database.

// unheldSites returns the restored databases if each reads Kafka without KeepSent, and otherwise nil.
func (r *recoverer) unheldSites(ctx context.Context) (all []*restored, err error) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(r.Restored))) {
		if r.Abandon || !slices.ContainsFunc(r.Databases, func(d system.Database) bool { return d.Name == name }) {
			return nil, nil
		}

		d := &restored{Database: r.database(name)}
		if _, err := d.readLogs(ctx); err != nil || len(d.logs) == 0 {
			return nil, d.failed(err)
		}
		if d.store, err = d.SentStore(ctx); d.store != nil {
			err = d.readTopics(ctx)
		}
		if err != nil || len(d.topics) > 0 {
			return nil, d.failed(err)
		}

		if d.restore.At, err = d.Inbox.Clock(ctx); err != nil {
			return nil, d.failed(err)
		}
		all = append(all, d)
	}

	return all, nil
}

func (r *recoverer) checkUnheld(ctx context.Context) error {
	if len(r.Unknown) > 0 {
		return fmt.Errorf("%w; a recovery needs all of the system", r.Unknown[0])
	}
	for _, d := range r.sites {
		if _, err := r.checkLogs(ctx, d); err != nil {
			return err
		}
	}

	doubled, err := r.refuseDoubles(ctx)
	if err != nil {
		return err
	}
	if doubled != "" {
		r.reportf(Warning, "%s.", doubled)
	}
	for _, d := range r.sites {
		r.adviseSequences(ctx, d, d.Link.Outbox)
	}

	return r.confirm("Let " + namesOf(r.sites) + " handle the records since the backup again")
}

// refuseDoubles says what would take effect twice, if anything. Without Force, that is an error.
func (r *recoverer) refuseDoubles(ctx context.Context) (doubled string, err error) {
	for _, d := range r.sites {
		consumers, err := d.Inbox.Consumers(ctx)
		published, publishedErr := recovery.HasPublished(ctx, d.Link.Outbox)

		switch err := errors.Join(err, publishedErr); {
		case err != nil:
			return "", d.failed(err)
		case slices.ContainsFunc(consumers, ledgers.MakesCalls):
			doubled = "its calls since the backup are made again with new keys, and its events get new IDs"
		case published:
			doubled = "the events and timers that its handlers have published since the backup are repeated with new IDs"
		default:
			continue
		}

		if doubled = d.Name + " does not have KeepSent, so " + doubled + ": they take effect twice"; r.Force {
			return doubled, nil
		}
		return "", advice.Errorf("%s. If that does no harm, or you will repair it: %s To skip the records instead, see %s",
			doubled, advice.Recover.With(r.Restored...).Flags("--force").Why(), advice.OffsetsList)
	}

	return "", nil
}

func (r *recoverer) rereadUnheld(ctx context.Context) error {
	r.reportf(Result, "Start the service of %s now, unless it runs.", namesOf(r.sites))
	if r.Start != nil {
		if err := r.Start(ctx); err != nil {
			return err
		}
	}
	for _, d := range r.sites {
		if err := d.markBackup(ctx, d.restore.At); err != nil {
			return err
		}
	}

	r.failures = newFailures()
	n, err := r.reread(ctx, r.sites, func(time.Time) error {
		_, err := r.refuseDoubles(ctx) // its first event may be younger than the backup
		return err
	})
	if err == nil {
		r.reportf(Result, "%s replayed to %s.", advice.Plural(n, "record"), namesOf(r.sites))
	}

	return err
}

func (r *recoverer) verifyUnheld(ctx context.Context) error {
	doubled, err := r.refuseDoubles(ctx)
	if err := errors.Join(err, r.verifyLogs(ctx), r.verifyLetters(ctx)); err != nil {
		return err
	}
	if doubled != "" {
		r.unseen = append(r.unseen, "the events and calls that took effect twice")
	}
	r.unseen = append(r.unseen, "effects outside the database",
		"the last second before a failover, in partitions that have not stopped")
	r.summarise(reconcile.Reconciliation{})

	return nil
}
