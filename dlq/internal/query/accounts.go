package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Accounts implements letter.Accounts.
func Accounts(ctx context.Context, l *store.Table, c inbox.Consumer, visit func(letter.Account)) (err error) {
	defer store.Explainf(&err, "read the letters of consumer %q", c.Name)

	// Another queue's letter can have the same event_id, and another service's consumer the same name.
	all := []dead.Registered{{Consumer: c}}
	bare := wire.ParseQueueID(c.Queue).Name
	owns := func(one *dead.Letter) bool {
		if dead.PoisoningAt(one.Message, one.Queue).Excludes(c) {
			return false
		}

		return dead.QueueAmong(one, all) == c.Queue && (one.Consumer == "" || slices.Contains(dead.Names(c), one.Consumer)) ||
			slices.Contains(c.FormerNames, one.Consumer)
	}

	for after := int64(0); ; {
		var page []*dead.Letter
		originals := make(map[int64]dead.Letter)
		err := l.Read(ctx, func(q *store.Tx) {
			found := q.SelectIDs("SELECT id FROM sekali_dead_letters WHERE id > ? AND (queue = ? OR consumer_name IN ? OR "+
				"id IN (SELECT letter_id FROM sekali_letter_originals WHERE queue = ?)) ORDER BY id LIMIT ?",
				after, bare, dead.Names(c), bare, store.PageSize)
			if page = nil; len(found) > 0 {
				page, originals = withReadableHeaders(q, found), originalsOf(q, found)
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
				visit(accountOf(now, &first, !owns(now)))
			}
		}
	}
}

func accountOf(l *dead.Letter, first *dead.Letter, moved bool) letter.Account {
	a := letter.Account{Key: wire.TrimRedriveSuffix(first.Key), Changed: l.ChangedAt}
	if id := dead.Header(first.Message, "event_id"); id != "" {
		a.EventID = inbox.StoredKey(id)
	}
	a.Kept = moved || l.State != dead.Sent && l.State != dead.Resolved

	if claim := cmp.Or(inbox.StoredKey(dead.StoredOf(l).SentKey), l.Key); claim != a.Key {
		a.Claim = claim
	}

	return a
}

// originalsOf returns key, queue and headers of those letters that were edited, as they were at first.
func originalsOf(q *store.Tx, ids []int64) map[int64]dead.Letter {
	found := make(map[int64]dead.Letter)
	q.Each(func(scan func(...any)) {
		var l dead.Letter
		var envelope []byte
		scan(&l.ID, &l.Key, &l.Queue, &envelope)
		l.Message = dead.Readable(envelope, nil) // its key finds it even without headers
		found[l.ID] = l
	}, "SELECT letter_id, message_key, queue, envelope FROM sekali_letter_originals WHERE letter_id IN ? ORDER BY id DESC", ids)

	return found
}
