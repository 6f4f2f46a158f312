package dlq

import (
	"cmp"
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Parts implements letter.Owner.
func (l privateLetters) Parts() letter.Parts {
	return letter.Parts{
		Accounts: l.accounts, Follow: l.follow, Previews: l.previews, Holds: letter.Holds{Store: l.storeNow, Has: l.hasHold},
		Scan: l.scanNewest, Routes: l.routes, Collector: l.newBatchCollector,
	}
}

// accounts implements letter.Accounts.
func (l *Letters) accounts(ctx context.Context, c inbox.Consumer, visit func(letter.Account)) (err error) {
	defer explainf(&err, "read the letters of consumer %q", c.Name)

	// Another queue's letter can have the same event_id, and another service's consumer the same name.
	all := []registered{{Consumer: c}}
	bare := wire.ParseQueueID(c.Queue).Name
	owns := func(one *Letter) bool {
		if one.Message.poisoningAt(one.Queue).excludes(c) {
			return false
		}

		return one.queueAmong(all) == c.Queue && (one.Consumer == "" || slices.Contains(names(c), one.Consumer)) ||
			slices.Contains(c.FormerNames, one.Consumer)
	}

	for after := int64(0); ; {
		var page []*Letter
		originals := make(map[int64]Letter)
		err := l.read(ctx, func(q *tx) {
			found := q.selectIDs("SELECT id FROM sekali_dead_letters WHERE id > ? AND (queue = ? OR consumer_name IN ? OR "+
				"id IN (SELECT letter_id FROM sekali_letter_originals WHERE queue = ?)) ORDER BY id LIMIT ?",
				after, bare, names(c), bare, pageSize)
			if page = nil; len(found) > 0 {
				page, originals = q.withReadableHeaders(found), q.originals(found)
			}
		})
		if err != nil || len(page) == 0 {
			return err
		}

		for _, now := range page {
			first := *now
			if o, edited := originals[now.ID]; edited {
				first.Key, first.Queue, first.Message, first.Consumer = o.Key, o.Queue, o.Message, ""
			}
			if after = max(after, now.ID); owns(&first) || owns(now) {
				visit(now.account(&first, !owns(now)))
			}
		}
	}
}

func (l *Letter) account(first *Letter, moved bool) letter.Account {
	a := letter.Account{Key: wire.TrimRedriveSuffix(first.Key), Changed: l.ChangedAt}
	if id := first.Message.header("event_id"); id != "" {
		a.EventID = inbox.StoredKey(id)
	}
	a.Kept = moved || l.State != Sent && l.State != Resolved

	if claim := cmp.Or(inbox.StoredKey(l.sentKey), l.Key); claim != a.Key {
		a.Claim = claim
	}

	return a
}

// originals returns key, queue and headers of those letters that were edited, as they were at first.
func (q *tx) originals(ids []int64) map[int64]Letter {
	found := make(map[int64]Letter)
	q.Each(func(scan func(...any)) {
		var l Letter
		var envelope []byte
		scan(&l.ID, &l.Key, &l.Queue, &envelope)
		l.Message = readable(envelope, nil) // its key finds it even without headers
		found[l.ID] = l
	}, "SELECT letter_id, message_key, queue, envelope FROM sekali_letter_originals WHERE letter_id IN ? ORDER BY id DESC", ids)

	return found
}
