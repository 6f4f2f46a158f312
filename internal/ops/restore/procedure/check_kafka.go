package procedure

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
)

// refuseSecondRestore fails if a recovery has finished, but a stored position is behind its group in Kafka. The database
// was then restored again, from a backup that has the record of that recovery.
func refuseSecondRestore(ctx context.Context, in incident, d *database, now time.Time) error {
	if d.restore.ID == 0 || d.restore.Phase != recovery.Done || in.config.At.After(d.restore.At) {
		return nil
	}

	for _, consumer := range d.kafkaConsumers {
		log, err := logOf(in.system, consumer)
		if err != nil {
			return err
		}
		group, err := log.Committed(ctx, consumer.Topic, consumer.Queue)
		if err != nil {
			return err
		}
		stored, err := queues.Partitions(ctx, d.Database) // after the group, which follows a running service's rows
		if err != nil {
			return d.failed(err)
		}

		for _, p := range stored {
			if p.Queue == consumer.Queue && group[p.Partition] > p.Next && p.Stopped != offsets.HandedBack {
				return advice.Errorf("%s has finished a recovery, but is behind its group in topic %q, as after another "+
					"restore. Recover from that: %s", d.Name, p.Topic, in.config.commandAt(timeOfNextRestore(d.restore, now)))
			}
		}
	}

	return nil
}

// describeReread says how many records a database will read again, and which ones Kafka has deleted.
func describeReread(name string, cursors []*cursor) findings {
	var found findings
	if len(cursors) == 0 {
		return found
	}

	var records int64
	for _, c := range cursors {
		records += c.Found.End - c.Next
		if c.loss != "" {
			found.addf(Warning, "%s: %s.", c.Consumer.Name, c.loss)
			found.unseen = append(found.unseen, "the records of topic "+c.Topic+" that Kafka no longer has")
		}
	}
	found.addf(Result, "%s reads up to %s of %s again.",
		name, advice.Plural(records, "record"), advice.Plural(len(cursors), "partition"))

	return found
}

// checkRepeatable refuses records whose events and calls would get other IDs than in the lost period, unless the
// operator gives --force. It looks at the first unfinished record of each partition.
func checkRepeatable(ctx context.Context, in incident, d *database, cursors []*cursor) error {
	if len(cursors) == 0 || in.config.Force {
		return nil
	}
	consumers, err := in.restoredConsumers(ctx)
	if err != nil {
		return err
	}

	for _, c := range cursors {
		if err := c.fill(ctx); err != nil {
			return err
		}
		i := slices.IndexFunc(consumers, func(o *reconcile.Comparison) bool {
			return o.Database == d.Name && o.Consumer == c.Consumer.Name
		})
		if i < 0 || len(c.page) == 0 {
			continue
		}

		oldest := &reconcile.Kept{Sent: recovery.Sent{Message: c.page[0].Message}, LocalAt: c.page[0].Time}
		ruleChanged := consumers[i].Actions[audit.ActionKeyRule].After(oldest.LocalAt)
		if !consumers[i].DerivedFor(oldest) || ruleChanged {
			return fmt.Errorf("%s may have handled records since %s without KeepSent, or under another key rule, so "+
				"their events and calls would get new IDs, and take effect twice. If it has not, or if you accept that, "+
				"add --force", c.Consumer.Name, times.Stamp(oldest.LocalAt))
		}
	}

	return nil
}
