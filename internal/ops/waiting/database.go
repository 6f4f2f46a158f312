package waiting

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// database is a service's database during one call.
type database struct {
	system.Database

	label string // its name in a Ref

	// open sets these fields.
	db        *sqldb.DB        // nil if the database has neither table
	later     outboxlink.Later // nil without an outbox
	hasQueues bool             // it has table sekali_queued
	consumers []inbox.Consumer
	phase     recovery.Phase
	finding   environment.Finding // about a copy
}

// databases returns the databases that can have retries or timers, each once, and those that could not be opened.
func databases(s *system.System) (all []*database, unread []system.Unknown) {
	for _, u := range s.Unknown {
		if u.Kind == system.PartOutbox || u.Kind == system.PartInbox || u.Kind == system.PartDatabase {
			unread = append(unread, u)
		}
	}

	for _, d := range s.Databases {
		hasTables := d.Pool != nil || d.Outbox != nil
		listed := slices.ContainsFunc(all, func(other *database) bool { return sameRows(d, other.Database) })
		failed := slices.ContainsFunc(unread, func(u system.Unknown) bool { return u.Name == d.Name })
		if hasTables && !listed && !failed {
			all = append(all, &database{Database: d})
		}
	}
	if len(all)+len(unread) > 1 {
		for _, d := range all {
			d.label = d.Name
		}
	}

	return all, unread
}

func sameRows(a, b system.Database) bool {
	return a.Link != nil && b.Link != nil && a.Link.Pool == b.Link.Pool && a.Link.Owner == b.Link.Owner
}

// databaseOf opens the database of a retry or timer. With several, the Ref must name one: rows vanish by themselves,
// so a number that only one database has now may have meant the row of another.
func databaseOf(ctx context.Context, s *system.System, ref Ref) (*database, error) {
	all, unread := databases(s)
	meant := func(name string) bool { return name == ref.Database || ref.Database == "" && len(all)+len(unread) == 1 }

	var names []string
	for _, d := range all {
		if meant(d.Name) {
			return d, d.Explained(d.open(ctx))
		}
		names = append(names, d.Name)
	}
	for _, u := range unread {
		if meant(u.Name) {
			return nil, u
		}
		names = append(names, u.Name)
	}

	switch {
	case len(names) == 0:
		return nil, system.Refusef("no database with retries or timers was given")
	case ref.Database == "":
		ref.Database = names[0]
		return nil, system.Refusef("there are several databases (%s): %w, as in %s",
			strings.Join(names, ", "), system.ErrAmbiguous, ref)
	}

	return nil, system.Refusef("%w: %q; there are: %s", ErrNoDatabase, ref.Database, strings.Join(names, ", "))
}

// ErrNoDatabase means that a Ref has a name that the system does not know.
var ErrNoDatabase = errors.New("there is no such database")

// open finds the tables, and reads what all rows share.
func (d *database) open(ctx context.Context) (err error) {
	d.db, err = d.table(ctx, queued.Component, queued.Table)
	if err != nil {
		return err
	}
	if d.db != nil {
		if d.hasQueues, err = queued.Beside(ctx, d.db); err != nil { // it checks the schema version
			return err
		}
	}
	if d.Link != nil {
		d.db = d.Link.Outbox
		d.later = outboxlink.Of(d.Outbox).Later
		if d.finding, err = environment.InspectIfAllowed(ctx, d.db); err != nil {
			return err
		}
	}

	if d.Inbox != nil {
		d.consumers, err = d.Inbox.Consumers(ctx)
		if err != nil {
			return err
		}
	}

	return d.readPhase(ctx)
}

// table returns nil if the database does not have a table.
func (d *database) table(ctx context.Context, component, name string) (*sqldb.DB, error) {
	db, err := sqldb.Open(ctx, d.Pool, name)
	return db, system.UnlessAbsent(ctx, d.Pool, err, sqldb.ErrNoTable, component, name)
}

// readPhase only serves the answer. The relay and the consumers obey a recovery themselves, whatever is due.
func (d *database) readPhase(ctx context.Context) error {
	d.phase = recovery.Done
	store, err := d.SentStore(ctx)
	if store == nil {
		return err
	}

	restore, err := store.Restore(ctx)
	d.phase = restore.Phase

	return err
}

// consumerOf returns the zero value if no consumer has the queue. The rows of an outbox do not name their broker.
func (d *database) consumerOf(broker, queue string, anyBroker bool) inbox.Consumer {
	for _, c := range d.consumers {
		own := wire.ParseQueueID(c.Queue)
		if own == wire.QueueOn(broker, queue) || anyBroker && own.Name == queue {
			return c
		}
	}

	return inbox.Consumer{}
}
