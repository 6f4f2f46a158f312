package blackbox

import (
	"database/sql"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// rig is a database with all of our tables.
type rig struct {
	*testing.T

	kind string
	db   *sql.DB
	box  *inbox.Inbox
}

func onEachDatabase(t *testing.T, test func(r rig)) {
	testinbox.Each(t, func(t *testing.T, kind string) {
		db, box := testinbox.New(t, kind)
		r, ctx := rig{t, kind, db, box}, t.Context()
		r.must(errors.Join(outbox.Migrate(ctx, db), calls.Migrate(ctx, db), dlq.Migrate(ctx, db)))
		r.must(box.Register(ctx, inbox.Consumer{Name: "stock", Service: "shop"}))
		test(r)
	})
}

func (r rig) must(err error) { r.Helper(); testkit.Must(r, err) }

func (r rig) exec(statements ...string) { r.Helper(); testkit.Exec(r, r.db, statements...) }

func (r rig) text(query string) (text string) {
	r.Helper()
	r.must(r.db.QueryRow(query).Scan(&text))
	return text
}

func (r rig) wantConfigError(err error, text string) {
	r.Helper()
	if inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), text) {
		r.Errorf("want a configuration error with %q, got %s: %v", text, inbox.ClassOf(err), err)
	}
}

// open opens a component, and returns what it logs.
func (r rig) open(component string, readOnly bool) (logged string, err error) {
	var text strings.Builder
	ctx, log := r.Context(), slog.New(slog.NewTextHandler(&text, nil))
	c := inbox.Config{AllowReadOnly: readOnly, Logger: log}
	switch {
	case component == "outbox":
		_, err = outbox.Open(ctx, r.db, outbox.Config{AllowReadOnly: readOnly, Logger: log})
	case component == "dlq":
		_, err = dlq.Open(ctx, r.db, dlq.Config{AllowReadOnly: readOnly, Logger: log})
	case component == "calls":
		_, err = calls.Open(ctx, r.db)
	case r.kind == "mariadb":
		_, err = mysqlinbox.Open(ctx, r.db, mysqlinbox.Config{Config: c})
	case r.kind == "sqlite":
		_, err = sqliteinbox.Open(ctx, r.db, sqliteinbox.Config{Config: c})
	default:
		_, err = pginbox.Open(ctx, r.db, pginbox.Config{Config: c})
	}
	return text.String(), err
}

// requireColumn empties a table, and adds a column that we do not fill.
func (r rig) requireColumn(table string) (repair func()) {
	statements := []string{"DELETE FROM " + table, "ALTER TABLE " + table + " ADD COLUMN tenant TEXT NOT NULL"}
	if r.kind == "pgx" || r.kind == "lib/pq" {
		statements = append([]string{"LOCK TABLE " + table}, statements...)
	}

	tx, err := r.db.BeginTx(r.Context(), nil) // or the inbox's heartbeat could add a row in between
	r.must(err)
	defer func() { _ = tx.Rollback() }()
	for _, statement := range statements {
		_, err := tx.ExecContext(r.Context(), statement)
		r.must(err)
	}
	r.must(tx.Commit())

	return func() { r.exec("ALTER TABLE " + table + " DROP COLUMN tenant") }
}

// constrain empties a table, and adds a CHECK constraint.
func (r rig) constrain(table, condition string) (repair func()) {
	r.exec("DELETE FROM " + table)
	if r.kind == "sqlite" {
		r.exec("ALTER TABLE " + table + " ADD COLUMN checked INT CHECK (" + condition + ")")
		return func() { r.exec("ALTER TABLE " + table + " DROP COLUMN checked") }
	}
	r.exec("ALTER TABLE " + table + " ADD CONSTRAINT checked CHECK (" + condition + ")")
	return func() { r.exec("ALTER TABLE " + table + " DROP CONSTRAINT checked") }
}
