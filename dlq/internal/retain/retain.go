// Package retain resolves the letters that were processed, and deletes old letters and the claims that no letter needs.
package retain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const defaultRetention = 30 * 24 * time.Hour

// Retain deletes the old claims of all consumers of the inboxes, but keeps those that letters
// or held messages need. Claims do not age during a pause or an outage of their consumer, see
// [inbox.Inbox.Purge], and a retired consumer keeps all.
// It also deletes old letters that are resolved or discarded.
// An error at one consumer does not keep it from the others.
//
// If a letter was sent under another key, the claim of its first key stays as long as the new claim, so that a resend is
// still recognised. An existing MySQL table whose processed_at is in local time retains its claims 13 hours longer.
//
// A letter that is collected while its claim is being deleted gets the verdict "unknown".
func Retain(ctx context.Context, l *store.Table, c retention.Config) (r retention.Result, err error) {
	defer store.Explainf(&err, "retain")
	c.Claims, c.Letters = cmp.Or(c.Claims, defaultRetention), cmp.Or(c.Letters, defaultRetention)
	if c.Claims < 0 || c.Letters < 0 {
		return r, fmt.Errorf("Claims is %s, Letters is %s: must not be negative", c.Claims, c.Letters)
	}
	r.Claims = make(map[string]map[string]int64)
	consumers, err := l.Consumers(ctx)
	if err != nil {
		return r, err
	}
	done := func(sent *dead.Letter, j verdict.Judgement) (string, bool) { return isDone(c, sent, j) }
	errs := []error{resolveSentIf(ctx, l, query.Filter{}, done)}
	if c.Only != nil {
		consumers = slices.DeleteFunc(consumers, func(r dead.Registered) bool { return !c.Only(r.Consumer) })
	}
	if c.Purged == nil {
		c.Purged = func(inbox.Consumer, inbox.Purged) {}
	}
	purgers := purgersOf(consumers)
	for _, consumer := range consumers {
		deleted, kept, err := purgeClaims(ctx, l, c, consumer, purgers[consumer.Inbox])
		if err != nil {
			errs = append(errs, fmt.Errorf("consumer %q of inbox %q: %w", consumer.Name, consumer.InboxName, err))
		}
		if kept != "" {
			r.Kept = append(r.Kept, fmt.Sprintf("consumer %q of inbox %q: %s", consumer.Name, consumer.InboxName, kept))
		}
		if deleted > 0 {
			if r.Claims[consumer.InboxName] == nil {
				r.Claims[consumer.InboxName] = make(map[string]int64)
			}
			r.Claims[consumer.InboxName][consumer.Name] = deleted
		}
	}
	r.Letters, err = deleteOld(ctx, l, c.Letters)
	return r, errors.Join(append(errs, err)...)
}

// purger is the result of inbox.Inbox.Purger.
type purger func(ctx context.Context, consumer string, o inbox.PurgeOptions) (inbox.Purged, error)

// purgersOf lets the consumers of each inbox share a scan.
func purgersOf(consumers []dead.Registered) map[*inbox.Inbox]purger {
	byInbox := make(map[*inbox.Inbox][]string)
	for _, c := range consumers {
		byInbox[c.Inbox] = append(byInbox[c.Inbox], c.Name)
	}

	purgers := make(map[*inbox.Inbox]purger)
	for box, names := range byInbox {
		purgers[box] = box.Purger(names...)
	}

	return purgers
}

// purgeClaims deletes the old claims of one consumer, and says which ones it kept.
func purgeClaims(
	ctx context.Context, l *store.Table, c retention.Config, consumer dead.Registered, purge purger,
) (deleted int64, kept string, err error) {
	retired, err := inboxlink.Retired(ctx, consumer.Inbox)
	if err != nil {
		return 0, "", err
	}
	if retired.Has(consumer.Name) { // its handler may return to a backlog of duplicates
		c.Purged(consumer.Consumer, inbox.Purged{})
		return 0, "", nil
	}

	if c.Uncollected != nil {
		n, err := c.Uncollected(ctx, consumer.Consumer)
		if err != nil {
			return 0, "", fmt.Errorf("count the dead letters that are not collected: %w", err)
		}
		if n > 0 {
			return 0, "kept all claims, because of " + advice.Plural(n, "uncollected dead letter"), nil
		}
	}
	if consumer.KeyError != nil {
		keyless, err := hasKeyless(ctx, l, consumer.Consumer)
		if err != nil {
			return 0, "", err
		}
		if keyless {
			return 0, "kept all claims, because only its service can compute the keys of some open letters", nil
		}
	}
	o := inbox.PurgeOptions{Keep: c.Claims, Stay: Needs(l, consumer.Consumer)}
	if c.Unhandled != nil {
		oldest, err := c.Unhandled(ctx, consumer.Consumer)
		if err != nil {
			return 0, "", fmt.Errorf("find the oldest message that waits: %w", err)
		}
		if !oldest.IsZero() {
			o.Until = oldest.Add(-c.Claims)
		}
	}
	p, err := purge(ctx, consumer.Name, o)
	if err == nil {
		c.Purged(consumer.Consumer, p)
	}
	return p.Deleted, keptText(p), err
}

// keptText says which old claims a purge has kept. It is empty if there are none.
func keptText(p inbox.Purged) string {
	var parts []string
	if p.Kept > 0 {
		parts = append(parts, "kept "+advice.Plural(p.Kept, "old claim")+" for open dead letters or held messages")
	}
	if p.Splits > 0 {
		parts = append(parts, "kept "+advice.Plural(p.Splits, "split claim"))
	}
	if !p.OutageSince.IsZero() {
		parts = append(parts, "counted the retention back from "+p.OutageSince.UTC().Format(time.RFC3339)+
			", when a pause or an outage began")
	}

	return strings.Join(parts, ", and ")
}

// hasKeyless reports whether the consumer has an open letter without a key.
func hasKeyless(ctx context.Context, l *store.Table, c inbox.Consumer) (found bool, err error) {
	err = l.Read(ctx, func(q *store.Tx) {
		found = q.One([]any{new(int64)}, "SELECT id FROM sekali_dead_letters "+
			"WHERE message_key = '' AND consumer_name IN ? AND state IN ? LIMIT 1", dead.Names(c), dead.OpenStates)
	})
	return found, err
}

// Needs implements dlq.Letters.Needs.
func Needs(l *store.Table, c inbox.Consumer) func(ctx context.Context, cs []inbox.Claim) (stay []bool, err error) {
	aliases := &neededAliases{letters: l, consumer: c}
	return func(ctx context.Context, cs []inbox.Claim) ([]bool, error) {
		keys := make([]string, len(cs))
		for i, claim := range cs {
			keys[i] = claim.Key
		}

		// A resend must find the claim of its first key to become a letter, which then needs the claim of the new key.
		var arrived map[string]bool
		withFirst := slices.Clone(keys)
		for _, key := range keys {
			if wire.HasRedriveMark(key) {
				withFirst = append(withFirst, wire.TrimRedriveSuffix(key))
			}
		}

		needed, err := aliases.among(ctx, withFirst)
		if err != nil {
			return nil, err
		}

		err = l.Read(ctx, func(q *store.Tx) {
			from := openLettersBy(l, q, "sekali_dead_letters_key", "message_key IN ?")
			arrived = verdict.OutlivedKeys(q, c, keys)
			keep := func(scan func(...any)) {
				var key string
				scan(&key)
				needed[key] = true
			}
			q.Each(keep, "SELECT message_key"+from, withFirst, dead.Names(c), dead.OpenStates)
			// An edit may have taken a letter from this key or consumer, and judgePast still asks for the claim.
			q.Each(keep, "SELECT o.message_key FROM sekali_letter_originals o WHERE o.message_key IN ? AND "+
				"(SELECT l.state FROM sekali_dead_letters l WHERE l.id = o.letter_id) IN ?", withFirst, dead.OpenStates)
		})

		stay := make([]bool, len(cs))
		for i, key := range keys {
			first := wire.TrimRedriveSuffix(key)
			stay[i] = needed[key] || needed[first] || key == first && arrived[key]
		}
		return stay, err
	}
}

// openLettersBy continues a SELECT of a consumer's open letters that meet a condition. The arguments are the
// condition's, the consumer's names, and open. The statement uses the index whatever the statistics say:
// after an outage, they do not know yet that most letters are open and belong to one consumer.
func openLettersBy(l *store.Table, q *store.Tx, index, condition string) string {
	const table, isOpen = "sekali_dead_letters", "consumer_name IN ? AND state IN ?"
	where := " WHERE " + condition + " AND "

	switch l.DB.Dialect {
	case sqldb.MySQL:
		return " FROM " + table + " FORCE INDEX (" + index + ")" + where + isOpen
	case sqldb.SQLite:
		return " FROM " + table + " INDEXED BY " + index + where + isOpen
	}

	q.PreferIndexes()
	return " FROM " + table + where + "(" + isOpen + ") IS TRUE"
}

// PurgeBefore deletes the letters that were resolved or discarded before a time, by the clock of the letters' database,
// with their history. Unlike an age, a fixed time takes no further letters while an operator reads a question.
func PurgeBefore(ctx context.Context, l *store.Table, before time.Time, n inbox.Note) (deleted int64, err error) {
	defer store.Explainf(&err, "delete old letters")
	if err := store.CheckNote(n); err != nil {
		return 0, err
	}
	detail := "resolved or discarded before " + before.UTC().Format(time.RFC3339)

	return deleteBefore(ctx, l, before, &store.Action{What: "purge letters", Note: n, Detail: detail})
}

func deleteOld(ctx context.Context, l *store.Table, keep time.Duration) (deleted int64, err error) {
	now, err := l.DB.Clock(ctx)
	if err != nil {
		return 0, err
	}

	return deleteBefore(ctx, l, now.Add(-keep), nil)
}

// deleteBefore deletes the letters that were finished before a time. a is nil if no operator asked for it.
func deleteBefore(ctx context.Context, l *store.Table, before time.Time, a *store.Action) (deleted int64, err error) {
	for _, state := range dead.FinishedStates {
		n, err := deleteInState(ctx, l, state, before, a)
		deleted += n
		if err != nil {
			return deleted, err
		}
	}

	return deleted, verdict.ExpireIdentities(ctx, l)
}

// deleteInState takes one state, because an index has its letters in the order of their IDs. For several states, the
// database may sort all their letters for each page.
func deleteInState(ctx context.Context, l *store.Table, state dead.State, before time.Time, a *store.Action) (deleted int64, err error) {
	for after := int64(0); ; {
		var ids []int64
		line := int64(0)
		err := l.Write(ctx, func(q *store.Tx) error {
			ids = nil
			q.PreferIndexes()
			// Locked, so that one that waits again meanwhile keeps its history.
			const page = " WHERE state = ? AND changed_at < ? AND id > ? ORDER BY id LIMIT ? FOR UPDATE"
			for _, letter := range q.Letters(store.WithoutMessage, page, state, before, after, store.PageSize) {
				ids = append(ids, letter.ID)
			}
			if len(ids) > 0 {
				Delete(q, ids)
				if a != nil {
					line = q.Act(a, int64(len(ids)))
				}
			}
			return nil
		})
		if err != nil {
			return deleted, err
		}
		if line != 0 {
			a.Id = line
		}
		deleted += int64(len(ids))
		if len(ids) < store.PageSize {
			return deleted, nil
		}
		after = ids[len(ids)-1]
	}
}

// Delete removes letters with everything that belongs to them, except their identities.
func Delete(q *store.Tx, ids []int64) {
	verdict.RecordBeforeDelete(q, ids)
	q.Exec("DELETE FROM sekali_letter_links WHERE letter_id IN ?", ids)
	q.Exec("DELETE FROM sekali_dead_letter_events WHERE letter_id IN ?", ids)
	q.Exec("DELETE FROM sekali_letter_originals WHERE letter_id IN ?", ids)
	q.Exec("DELETE FROM sekali_dead_letters WHERE id IN ?", ids)
	store.BodyParts.DeleteOrphans(q.Tx)
}
