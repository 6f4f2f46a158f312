package dlq

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// aliasOverlap is longer than a collector's transaction, whose letters appear after their changed_at.
	aliasOverlap = time.Minute
	// aliasLifetime limits how long the claims of a closed letter stay if the result of Needs is used again.
	aliasLifetime = time.Hour
)

// neededAliases finds the aliases, links and spares that decide about open letters. The table has only one key of a
// letter, so it reads each message once, and later only those that changed.
type neededAliases struct {
	letters  *Letters
	consumer inbox.Consumer

	mu            sync.Mutex
	began, looked time.Time
	rules         []inbox.Key
	funcRule      bool // only the service can compute keys
	keys          map[string]bool
	recent        map[int64]time.Time // letters that the next look lists again, with their ChangedAt
}

// among returns those of keys that are needed.
func (a *neededAliases) among(ctx context.Context, keys []string) (map[string]bool, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	if time.Since(a.began) > aliasLifetime {
		if err := a.reset(ctx); err != nil {
			return nil, err
		}
	}
	if err := a.look(ctx); err != nil {
		return nil, err
	}

	all := false
	if a.funcRule {
		var err error
		if all, err = a.letters.hasKeyless(ctx, a.consumer); err != nil {
			return nil, err
		}
	}

	needed := map[string]bool{}
	for _, key := range keys {
		if all || a.keys[key] {
			needed[key] = true
		}
	}
	return needed, nil
}

// reset forgets all letters. It takes the key rule from the registry, as Judge does: callers may give only a name.
func (a *neededAliases) reset(ctx context.Context) error {
	all, err := a.letters.consumers(ctx)
	if err != nil {
		return err
	}

	a.rules, a.funcRule = nil, false
	for _, c := range all {
		switch {
		case !slices.Contains(names(c.Consumer), a.consumer.Name):
		case c.keyError != nil:
			a.funcRule = true
		default:
			a.rules = append(a.rules, c.key)
		}
	}
	a.began, a.looked, a.keys, a.recent = time.Now(), time.Time{}, map[string]bool{}, nil
	return nil
}

// look reads the letters that changed since the last look.
func (a *neededAliases) look(ctx context.Context) error {
	began, recent := time.Now(), map[int64]time.Time{}
	for after, more := int64(0), len(a.rules) > 0; more; {
		page, now, err := a.page(ctx, after)
		if err != nil {
			return err
		}

		var unread []*Letter
		for _, letter := range page {
			if !a.recent[letter.ID].Equal(letter.ChangedAt) {
				unread = append(unread, letter)
			}
			if now.Sub(letter.ChangedAt) < aliasOverlap+time.Since(began) {
				recent[letter.ID] = letter.ChangedAt
			}
			after = letter.ID
		}
		if err := a.read(ctx, unread); err != nil {
			return err
		}
		more = len(page) == pageSize
	}

	a.looked, a.recent = began, recent
	return nil
}

// page lists open letters that may have changed since the last look, and reads the database's clock.
func (a *neededAliases) page(ctx context.Context, after int64) (page []*Letter, now time.Time, err error) {
	where, args := " WHERE consumer_name IN ? AND state IN ? AND id > ?", []any{names(a.consumer), open, after}
	if !a.looked.IsZero() {
		where, args = where+" AND changed_at > ?", append(args, -time.Since(a.looked)-aliasOverlap)
	}

	err = a.letters.read(ctx, func(q *tx) {
		page = q.letters(withoutMessage, where+" ORDER BY id LIMIT ?", append(args, pageSize)...)
		q.One([]any{sqldb.Micros{Into: &now}}, "SELECT "+q.Time("now()"))
	})
	return page, now, err
}

func (a *neededAliases) read(ctx context.Context, letters []*Letter) error {
	for _, rule := range a.rules {
		ruleOf := func(int64) inbox.Key { return rule }
		err := a.letters.readPairs(ctx, letters, ruleOf, func(_ int64, p *keyalias.Keys) error {
			for _, row := range p.Rows(a.consumer.Name) {
				a.keys[row.Key] = true
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
