package inbox

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// The table of claims has the textbook's name and shape, so a team may have had it before Sekali. This file looks at
// their rows when a consumer starts. hide.go keeps their statements from finding our claims.

const (
	// adoptSample is how many existing rows show the form of a consumer's keys.
	adoptSample = 1000
	// adviceTimeout limits a query whose only result is a warning.
	adviceTimeout = 2 * time.Second
)

// sharing is what an inbox knows about other users of its table.
type sharing struct {
	keeper sqldb.InboxStore // nil for a store without a table
	table  sqldb.ClaimsTable

	looked atomic.Bool // at the names in the table
}

func (s *sharing) init(store driver.Store) {
	if s.keeper, _ = store.(sqldb.InboxStore); s.keeper != nil {
		s.table = s.keeper.ClaimsTable()
	}
}

// owners returns the names that have rows, but were never registered, and those of them that the configuration does not
// account for.
func (b *Inbox) owners(ctx context.Context) (foreign, undeclared []string, err error) {
	names, err := b.sharing.keeper.ClaimOwners(ctx)
	if err != nil || len(names) == 0 {
		return nil, nil, err
	}
	rows, err := b.store.Consumers(ctx) // afterwards: a consumer registers before its first claim
	if err != nil {
		return nil, nil, err
	}

	for _, name := range names {
		if slices.ContainsFunc(rows, func(c Consumer) bool { return c.Name == name || slices.Contains(c.FormerNames, name) }) {
			continue
		}

		first, err := b.firstRows(ctx, name, 1)
		if err != nil {
			return nil, nil, err
		}
		if len(first) == 0 || len(first[0].Claim.Fingerprint) > 0 { // Sekali wrote it, and the registry lost the name
			continue
		}
		if foreign = append(foreign, name); b.config.Already == nil && !slices.Contains(b.config.Alongside, name) {
			undeclared = append(undeclared, name)
		}
	}
	return foreign, undeclared, nil
}

func (b *Inbox) firstRows(ctx context.Context, consumer string, n int) ([]driver.PurgeCandidate, error) {
	return b.store.PurgeWindow(ctx, driver.PurgeWindow{Consumer: consumer, First: true, Limit: n, Cutoff: time.Now()})
}

// ignoredRows says what to do about rows of other names.
func (s *sharing) ignoredRows(names []string) string {
	return fmt.Sprintf("table %s has rows of %q, which Sekali did not write and would ignore, so their duplicates would run "+
		"again: to continue such a consumer, use its name (Router.Stack.Consumer in service.Config) or set Already; if it "+
		"reads other messages, or the handler still checks its rows, add it to Alongside", s.table.Name, names[:min(len(names), 10)])
}

// checkAdoption refuses a new consumer that would not recognise the messages of its hand-written predecessor.
func (b *Inbox) checkAdoption(ctx context.Context, c Consumer) error {
	s := &b.sharing
	if s.keeper == nil || c.KeyRule == identity.RequestRule {
		return nil
	}

	foreign, undeclared, err := b.owners(ctx)
	if err != nil {
		if class := b.store.Class(err); class == driver.Config || class == driver.Plain {
			return nil // the first claim meets the missing table or privilege, too, and pauses the consumer
		}
		return err
	}
	s.looked.Store(true)

	switch {
	case slices.Contains(foreign, c.Name):
		return b.takeOver(ctx, c)
	case len(undeclared) > 0:
		return driver.ConfigErrorf(fmt.Sprintf("register consumer %q", c.Name), "%s", s.ignoredRows(undeclared))
	}
	return nil
}

// takeOver checks the rows that a new consumer finds under its own name.
func (b *Inbox) takeOver(ctx context.Context, c Consumer) error {
	rows, err := b.firstRows(ctx, c.Name, adoptSample)
	if err != nil {
		return err
	}

	hashed := func(r driver.PurgeCandidate) bool {
		return len(r.Claim.Fingerprint) == 0 && StoredKey(r.Claim.Key) != r.Claim.Key
	}
	if b.config.Already == nil && slices.ContainsFunc(rows, hashed) {
		return driver.ConfigErrorf(fmt.Sprintf("register consumer %q", c.Name), "table %s has keys of this consumer that "+
			"Sekali stores as hashes (see inbox.StoredKey), so their duplicates would run again: "+
			"look them up with Already, which also gets the original key", b.sharing.table.Name)
	}

	b.config.Logger.WarnContext(ctx, "the consumer takes over the rows that have its name: they count as its claims, and "+
		"a purge deletes them, too; remove the handler's own check of the table", "consumer", c.Name, "table", b.sharing.table.Name)
	return nil
}

// warnOfIgnoredRows is checkAdoption for a consumer that has run before, and may be right. It looks once.
func (b *Inbox) warnOfIgnoredRows(ctx context.Context) {
	s := &b.sharing
	if s.keeper == nil || b.config.Already != nil || s.looked.Swap(true) {
		return
	}

	limited, cancel := context.WithTimeout(ctx, adviceTimeout)
	defer cancel()
	if _, undeclared, _ := b.owners(limited); len(undeclared) > 0 { // the next statement meets an outage again
		b.config.Logger.WarnContext(ctx, s.ignoredRows(undeclared))
	}
}
