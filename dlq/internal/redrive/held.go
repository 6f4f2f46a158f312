package redrive

import (
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// countHeld counts the sent letters that their consumers hold until their turn, or that are pending. Either may wait for a
// letter that is yet to be sent.
func (l *Sender) countHeld(ctx context.Context, all []dead.Registered, sent []*dead.Letter) (n int64, err error) {
	type holder struct{ inbox, consumer string }
	keys := make(map[holder][]string)
	byQueue := make(map[string][]int64)
	for _, s := range sent {
		if c, err := dead.ConsumerOf(all, s.Consumer, dead.QueueAmong(s, all), dead.Poisoning{}, dead.StoredOf(s).AMQP); err == nil && s.Key != "" {
			h := holder{c.InboxName, c.Name}
			keys[h] = append(keys[h], s.Key)
			queue := wire.ParseQueueID(c.Queue).Name
			byQueue[queue] = append(byQueue[queue], s.ID)
		}
	}

	for queue, ids := range byQueue {
		pending, err := queued.PendingRedrives(ctx, l.DB, queue)
		if err != nil && !sqldb.IsDenied(err) { // an operator's role may have only the table of letters
			return 0, err
		}
		n += int64(len(slices.DeleteFunc(ids, func(id int64) bool { return !slices.Contains(pending, id) })))
	}

	for h, keys := range keys {
		held, err := private.Of(l.Inboxes[h.inbox]).Held(ctx, h.consumer, keys...)
		if err != nil && !errors.Is(err, sqldb.ErrMayBeMissing) { // if it is not, a ramp pauses for lack of results
			return 0, err
		}
		n += int64(len(held))
	}

	return n, nil
}

// heldOfRun counts the letters of a run that are held now.
func (l *Sender) heldOfRun(ctx context.Context, id string) (total int64, err error) {
	all, err := l.Consumers(ctx)
	if err != nil {
		return 0, err
	}

	for page, err := range query.Pages(ctx, l.Table, query.Filter{Run: id, States: []dead.State{dead.Sent}}, query.OldestFirst) {
		if err != nil {
			return 0, err
		}
		n, err := l.countHeld(ctx, all, page)
		if err != nil {
			return 0, err
		}
		total += n
	}

	return total, nil
}

// proveLast ends a ramp. A later step may have released what an earlier one left held.
func (r *Runner) proveLast(ctx context.Context) error {
	if err := r.prove(ctx); err != nil || r.Run.Held == 0 {
		return err
	}

	fates, err := r.l.Fates(ctx, r.Run.ID)
	r.Run.Held = fates.Held

	return err
}
