package inbox

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// searchedActions is how many of the newest actions are read from a store that is no driver.HistoryStore.
	searchedActions = 10_000
	// recordTimeout limits the wait for a row that a purge has locked. The next start tries again.
	recordTimeout = 5 * time.Second
)

// history returns the consumer's actions of some kinds, newest first. It follows renames, and leaves out what an
// earlier owner of a name did.
func (b *Inbox) history(ctx context.Context, consumer string, kinds ...string) ([]driver.Action, error) {
	all, err := b.actionsOf(ctx, searchedActions, kinds...)
	return historyIn(all, consumer, kinds), err
}

// kindsAtStart are the actions that every registration looks at.
var kindsAtStart = []string{audit.ActionHost, audit.ActionQueue, audit.ActionOrdering, audit.ActionFirstOrdering}

// historyAtStart is history for some of kindsAtStart. The consumers of a start share one read, see inboxlink.Listing.
func (b *Inbox) historyAtStart(ctx context.Context, consumer string, kinds ...string) ([]driver.Action, error) {
	all, err := b.listing.Actions(func() ([]driver.Action, error) {
		return b.actionsOf(ctx, searchedActions, kindsAtStart...)
	})
	return historyIn(all, consumer, kinds), err
}

func historyIn(all []driver.Action, consumer string, kinds []string) (found []driver.Action) {
	for _, a := range all {
		if a.Consumer == consumer && slices.Contains(kinds, a.Action) {
			found = append(found, a)
		}

		switch from, renamed := audit.FormerName(a); {
		case renamed && a.Consumer == consumer:
			consumer = from
		case renamed && from == consumer:
			return found
		}
	}
	return found
}

// actionsOf returns at least the renames and the actions of some kinds, newest first. limit is for a store that cannot choose.
func (b *Inbox) actionsOf(ctx context.Context, limit int, kinds ...string) ([]driver.Action, error) {
	if store, ok := b.store.(driver.HistoryStore); ok {
		return store.History(ctx, append([]string{audit.ActionRename}, kinds...)...)
	}
	return b.store.Actions(ctx, limit)
}

// record adds a fact about a consumer to the audit log. The lock on its row keeps concurrent records in order.
func (b *Inbox) record(ctx context.Context, consumer, action, detail, why string) error {
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	defer b.listing.ForgetActions()

	_, err := b.store.Change(ctx, consumer, func(row Consumer, _ time.Time) (Consumer, []driver.Action, error) {
		return row, []driver.Action{Note{Who: "sekali", Why: why}.action(action, consumer, detail)}, nil
	})
	return err
}
