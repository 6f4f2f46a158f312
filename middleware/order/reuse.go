package order

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/internal/settle"
	"github.com/sekali-mq/sekali/internal/shell"
	"github.com/sekali-mq/sekali/internal/sqldb"
	"github.com/sekali-mq/sekali/internal/wire"
)

// stopIfReused stops the group if its own counter gave a used number to another message: the counter was set back, and
// its later messages would overtake this one. It returns the reason of the dead letter.
func (t *turn) stopIfReused(ctx context.Context, refused error) error {
	sentAgain := t.header(wire.HeaderReplay) != "" || t.header(wire.HeaderRedrive) != ""
	if t.counter == unnamed || t.counter != t.was || sentAgain {
		return refused
	}

	if made := t.madeAt(); !made.IsZero() {
		row, _, err := t.Inbox.Consumer(ctx, t.Consumer)
		if err != nil {
			return err
		}
		if made.Before(row.Horizon.Truncate(time.Millisecond)) { // it may be a duplicate whose claim was purged
			return refused
		}
	}

	var skipped bool
	err := t.alone(ctx, func(q *inboxTx) {
		skipped = q.one([]any{new(int)}, "SELECT 1 FROM "+t.groups+whereKeys+" AND done >= ? LIMIT 1",
			sqldb.UTF8(t.Consumer), sqldb.UTF8(skippedKey(t.key, 0)), sqldb.UTF8(skippedKey(t.key, t.n+1)), t.n)
		if !skipped {
			t.stop(q)
		}
	})
	switch {
	case err != nil:
		return err
	case skipped:
		return refused
	}

	return reusedError{refused, fmt.Sprintf("%s: number %d of group %q was used already by another message, so the group is stopped. "+
		"Probably the producer's database was restored: run %s, redrive the letters, and run sekali order advance",
		settle.ErrUnordered, t.n, t.key, shell.Command("sekali order release", "--stopped", shell.Word(t.Consumer)))}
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
