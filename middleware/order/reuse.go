package order

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// stopIfReused stops the group if its own counter gave a used number to another message: the counter was set back, and
// its later messages would overtake this one. It returns the reason of the dead letter.
func (t *turn) stopIfReused(ctx context.Context, refused error) error {
	sentAgain := t.header(wire.HeaderReplay) != "" || t.header(wire.HeaderRedrive) != ""
	if t.counter == unnamed || t.counter != t.was || sentAgain {
		return refused
	}

	row, _, err := t.Inbox.Consumer(ctx, t.Consumer)
	if err != nil {
		return err
	}
	if made := t.madeAt(); !made.IsZero() && made.Before(row.Horizon.Truncate(time.Millisecond)) {
		return refused // it may be a duplicate whose claim was purged
	}

	switch skipped, err := t.skipped(ctx, row); {
	case err != nil:
		return &inbox.Error{Op: "order", Class: private.Of(t.Inbox).Class(err), Claimed: true, Err: err}
	case skipped:
		return refused
	}
	if err := t.alone(ctx, t.stop); err != nil {
		return err
	}

	return reusedError{refused, fmt.Sprintf("%s: number %d of group %q was used already by another message, so the group is stopped. "+
		"Probably the producer's database was restored: run %s, redrive the letters, and run sekali order advance",
		settle.ErrUnordered, t.n, t.key, shell.Command("sekali order release", "--stopped", shell.Word(t.Consumer)))}
}

// skipped reports whether an operator gave up the number. Every release writes that into the audit log.
func (t *turn) skipped(ctx context.Context, row inbox.Consumer) (skipped bool, err error) {
	former, err := identity.OwnedNames(ctx, private.Of(t.Inbox), row)
	if err != nil {
		return false, err
	}
	actions, err := t.db.Beside(ctx, "sekali_actions")
	if err != nil {
		return false, err
	}

	err = t.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var detail string
			scan(&detail)
			if advance, ok := audit.ParseAdvance(detail); ok && advance.From <= t.n && t.n < advance.To {
				skipped = true
			}
		}, "SELECT detail FROM "+actions.Schema+"sekali_actions WHERE consumer IN ? AND message_key = ?"+
			" AND action LIKE '"+audit.OrderActionPrefix+"%'", append(former, t.Consumer), t.key)
	})
	return skipped, err
}

// reusedError rewords a refusal. That has the time of the claim, which lets a redrive send the letter.
type reusedError struct {
	refused error
	text    string
}

func (e reusedError) Error() string { return e.text }
func (e reusedError) Unwrap() error { return e.refused }

// madeAt returns a time before which no copy of the message was processed, or zero.
func (t *turn) madeAt() time.Time {
	made, _ := wire.ParseFirstTime(t.header(wire.HeaderFirstTime))

	if id := t.header("event_id"); len(id) == 36 && id[8] == '-' && id[13:15] == "-7" { // a UUID of version 7
		if millis, err := strconv.ParseInt(id[:8]+id[9:13], 16, 64); err == nil && time.UnixMilli(millis).After(made) {
			return time.UnixMilli(millis)
		}
	}
	return made
}
