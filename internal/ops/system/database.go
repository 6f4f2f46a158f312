package system

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"reflect"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

// Stores are what a program has opened in the database of a service. Each can be nil.
type Stores struct {
	Name   string
	Inbox  *inbox.Inbox
	Outbox Outbox
	Calls  *calls.Ledger
	Order  *order.Store
	// Pool finds the dead letters and the audit log for a replay. It defaults to that of the Outbox.
	Pool *sql.DB
	// Responses is needed only to erase.
	Responses *endpoint.Store
	// Explain adds the server's name and the likely fix to an error of its driver.
	Explain func(error) error
}

// Database is the Stores of a service, with what NewDatabase has found behind them.
type Database struct {
	Stores

	// These are the outboxlink.Parts of Outbox. They are set if Outbox is.
	Link         *recovery.Link
	Bounded      *outboxlink.Bounded
	Setbacks     func(context.Context) ([]history.Setback, error)
	RefusedTopic func(context.Context) (string, error)
	// Groups is set if Order is.
	Groups numbering.Groups
}

// NewDatabase looks up what the rules need of the stores.
func NewDatabase(stores Stores) Database {
	if v := reflect.ValueOf(stores.Outbox); v.Kind() == reflect.Pointer && v.IsNil() { // the lookups would panic
		stores.Outbox = nil
	}

	d := Database{Stores: stores}
	if d.Outbox != nil {
		parts := outboxlink.Of(d.Outbox)
		d.Link = parts.Recovery
		d.Bounded = parts.Bounded
		d.Setbacks = parts.Setbacks
		d.RefusedTopic = parts.RefusedTopic
		d.Pool = cmp.Or(d.Pool, d.Link.Pool)
	}
	if d.Order != nil {
		d.Groups = private.Of(d.Order).Groups()
	}

	return d
}

// Outbox is an *outbox.Outbox, or a type that embeds one.
type Outbox interface {
	Unsent(ctx context.Context, key string) ([]letter.Unsent, error)
	Waiting(ctx context.Context) (n int64, oldest time.Time, err error)
	CountAside(ctx context.Context) (int64, error)
	Target(ctx context.Context) (string, error)
	Retry(ctx context.Context, n inbox.Note, ids ...int64) error
	Discard(ctx context.Context, n inbox.Note, ids ...int64) error
}

// IsOutbox reports whether a user's value is an Outbox.
func IsOutbox(v any) bool {
	_, hasMethods := v.(Outbox)
	return hasMethods && outboxlink.IsLinked(v)
}

// Explained applies Explain to an error. Without Explain, it only tells a slow server from an unreachable one.
func (d Database) Explained(err error) error {
	switch {
	case d.Explain != nil:
		return d.Explain(err)
	case d.Pool != nil:
		return MarkSlow(err, d.Pool.PingContext)
	}

	return err
}

// SentStore returns nil if the database shows no sign of KeepSent.
func (d Database) SentStore(ctx context.Context) (*recovery.Store, error) {
	return d.Link.StoreInUse(ctx)
}

// EachUnsent visits the rows of a database's outbox, see numbering.Outbox.EachUnsent.
func (d Database) EachUnsent(ctx context.Context, whole bool, visit func(numbering.Unsent) error) error {
	if d.Outbox == nil {
		return nil
	}

	box, err := numbering.OpenOutbox(ctx, d.Link.Pool)
	if err != nil {
		return err
	}

	return box.EachUnsent(ctx, whole, visit)
}

// EachSentPage visits the kept messages of a database, a page at a time, until visit returns false.
func (d Database) EachSentPage(ctx context.Context, f recovery.SentFilter, visit func([]recovery.Sent) (more bool, err error)) error {
	store, err := d.SentStore(ctx)
	if store == nil {
		return err
	}

	for {
		page, err := store.SentPage(ctx, f)
		if len(page) == 0 || err != nil {
			return err
		}
		if more, err := visit(page); !more || err != nil {
			return err
		}
		f.After = page[len(page)-1].ID
	}
}

// UnlessAbsent returns nil for the error noTable, unless MySQL only hides that table from this user.
func UnlessAbsent(ctx context.Context, pool *sql.DB, err, noTable error, component, table string) error {
	if !errors.Is(err, noTable) {
		return err
	}
	if dialect, _ := sqldb.Survey(ctx, pool, ""); dialect != sqldb.MySQL.Name {
		return nil
	}

	return sqldb.CheckHidden(ctx, pool, component, table)
}
