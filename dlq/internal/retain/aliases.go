package retain

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// aliasOverlap is longer than the transaction of a collector or a redrive, whose changes appear after their changed_at.
	aliasOverlap = 2 * time.Minute
	// aliasLifetime limits how long the claims of a closed letter stay if the result of Needs is used again.
	aliasLifetime = time.Hour
)

// neededAliases finds the aliases, links, spares and sent keys that decide about open letters. Only one key of a letter
// has an index, so it reads each letter once, and later only those that changed.
type neededAliases struct {
	letters  *store.Table
	consumer inbox.Consumer

	mu       sync.Mutex
	began    time.Time
	looked   time.Time // by the database's clock
	rules    []inbox.Key
	funcRule bool // only the service can compute keys
	keys     map[string]bool
	recent   map[int64]time.Time // letters that the next look lists again, with their ChangedAt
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
		if all, err = hasKeyless(ctx, a.letters, a.consumer); err != nil {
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
	all, err := a.letters.Consumers(ctx)
	if err != nil {
		return err
	}

	a.rules, a.funcRule = nil, false
	for _, c := range all {
		switch {
		case !slices.Contains(dead.Names(c.Consumer), a.consumer.Name):
		case c.KeyError != nil:
			a.funcRule = true
		default:
			a.rules = append(a.rules, c.Key)
		}
	}
	a.began, a.looked, a.keys, a.recent = time.Now(), time.Time{}, map[string]bool{}, nil
	return nil
}

// look reads the letters that changed since the last look.
func (a *neededAliases) look(ctx context.Context) error {
	changes, now, err := a.changes(ctx)
	if err != nil {
		return err
	}

	recent := map[int64]time.Time{}
	for page := range slices.Chunk(changes, store.PageSize) {
		var unread []*dead.Letter
		for _, c := range page {
			if c.sentKey != "" {
				a.keys[inbox.StoredKey(c.sentKey)] = true
			}
			if !a.recent[c.id].Equal(c.at) {
				unread = append(unread, &dead.Letter{ID: c.id, Size: c.size})
			}
			if now.Sub(c.at) < aliasOverlap {
				recent[c.id] = c.at
			}
		}
		if err := a.read(ctx, unread); err != nil {
			return err
		}
	}

	a.looked = now
	a.recent = recent
	return nil
}

// letterChange is the last change of an open letter. It is small, because the first look lists all open letters.
type letterChange struct {
	id, size int64
	at       time.Time
	sentKey  string
}

// changes reads the database's clock, and then lists the open letters that may have changed since the last look.
func (a *neededAliases) changes(ctx context.Context) (all []letterChange, now time.Time, err error) {
	err = a.letters.Read(ctx, func(q *store.Tx) {
		q.One([]any{sqldb.Micros{Into: &now}}, "SELECT "+q.Now())

		var from string
		var arg any
		if a.looked.IsZero() {
			from = openLettersBy(a.letters, q, "sekali_dead_letters_claim", "consumer_name IN ?")
			arg = dead.Names(a.consumer)
		} else {
			from = openLettersBy(a.letters, q, "sekali_dead_letters_changed", "changed_at > ?")
			arg = a.looked.Add(-aliasOverlap)
		}

		q.Each(func(scan func(...any)) {
			var c letterChange
			scan(&c.id, &c.size, sqldb.Micros{Into: &c.at}, &c.sentKey)
			all = append(all, c)
		}, "SELECT id, size, "+q.Time("changed_at")+", sent_key"+from, arg, dead.Names(a.consumer), dead.OpenStates)
	})
	return all, now, err
}

func (a *neededAliases) read(ctx context.Context, letters []*dead.Letter) error {
	for _, rule := range a.rules {
		ruleOf := func(int64) inbox.Key { return rule }
		err := verdict.ReadPairs(ctx, a.letters, letters, ruleOf, func(_ int64, p *keyalias.Keys) error {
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
