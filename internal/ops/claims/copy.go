package claims

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// CheckCopy refuses unless one consumer can be the successor of the other, and claims are all that it needs.
func CheckCopy(ctx context.Context, d system.Database, from, to inbox.Consumer) error {
	switch {
	case from.Name == to.Name:
		return system.Refusef("both names are the same")
	case from.Service != to.Service:
		return system.Refusef("%s and %s belong to different services, so each must process its own copy of an event",
			from.Name, to.Name)
	case from.KeyRule != to.KeyRule:
		return system.Refusef("%s has the key rule %q, and %s has %q, so equal keys could mean different messages",
			from.Name, from.KeyRule, to.Name, to.KeyRule)
	case from.KeyRule == identity.RequestRule:
		return system.Refusef("%s is an endpoint or a job: deploy its former name again", from.Name)
	}

	if store, ok := inboxlink.Of(d.Inbox).Store.(driver.OrderStore); ok {
		positions, held, err := store.OrderRows(ctx, from.Name, to.Name)
		if err != nil {
			return d.Explained(err)
		}
		if positions || held > 0 {
			return system.Refusef("the positions of ordered groups cannot be copied: deploy the name %s again, and "+
				"then give it an unused name with %s", from.Name, advice.InboxRename)
		}
	}

	processes, err := d.Inbox.Processes(ctx)
	if err != nil {
		return d.Explained(err)
	}
	for _, p := range processes {
		if p.Consumer == from.Name && history.Running(p) {
			return system.Refusef("%s still runs on %s, and makes further claims: stop it first. A killed instance "+
				"counts for %s", from.Name, p.Name, history.SilentAfter)
		}
	}

	return nil
}

// Copy gives a consumer the claims of another that it lacks. It repeats CheckCopy, because an instance may have started
// while the operator was asked.
func Copy(ctx context.Context, d system.Database, from, to inbox.Consumer, n inbox.Note) (int64, error) {
	if err := CheckCopy(ctx, d, from, to); err != nil {
		return 0, err
	}
	store, ok := inboxlink.Of(d.Inbox).Store.(sqldb.InboxStore)
	if !ok {
		return 0, system.Refusef("the store of inbox %s cannot copy claims", d.Name)
	}

	detail := audit.Change{From: from.Name, To: to.Name}.Detail()
	action := driver.Action{Who: n.Who, Why: n.Why, Action: audit.ActionCopyClaims, Consumer: to.Name, Detail: detail}
	copied, err := store.CopyClaims(ctx, from, to, action)
	if errors.Is(err, shown.ErrChanged) {
		return 0, system.Refusef("%w", err)
	}
	if err != nil {
		return 0, advice.Errorf("%w: it is safe to repeat the command", d.Explained(err))
	}

	return copied, nil
}
