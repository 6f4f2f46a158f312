package faults

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"reflect"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Place is a database of the kit, with the wire to it. One test at a time uses it.
type Place struct {
	owner    testing.TB // drops the database at its end
	database *database
	wire     *wire
}

// NewPlace creates an empty database on the server of url.
func NewPlace(t testing.TB, url string) (*Place, error) {
	d, err := create(t, url)
	return &Place{owner: t, database: d, wire: &wire{}}, err
}

// SQL opens a pool whose requests go over the wire.
func (p *Place) SQL() (*sql.DB, error) {
	db, err := p.database.pool(p.wire)
	if err == nil {
		p.owner.Cleanup(func() { _ = db.Close() })
	}

	return db, err
}

// Direct returns a pool that meets no faults.
func (p *Place) Direct() *sql.DB { return p.database.direct }

// Prepare runs migrate and then the seed. Each run of a test begins with the rows that they leave.
func (p *Place) Prepare(seed string, migrate func(ctx context.Context) error) error {
	if err := p.fill(seed, migrate); err != nil {
		return err
	}

	return p.database.remember(p.owner.Context())
}

func (p *Place) fill(seed string, migrate func(ctx context.Context) error) error {
	ctx := p.owner.Context()
	if err := migrate(ctx); err != nil {
		return err
	}
	if seed != "" {
		if _, err := p.database.direct.ExecContext(ctx, seed); err != nil {
			return fmt.Errorf("run the seed: %w", err)
		}
	}

	return nil
}

// Reusable reports false if a goroutine of a handler may still write to the database.
func (p *Place) Reusable() bool { return !p.wire.started.Load() }

// StoreConfig returns what a test needs in the Config of a store. Each store has its own type for it.
func StoreConfig[C any](service string) (config C) {
	c := reflect.ValueOf(&config).Elem()
	if f := c.FieldByName("Config"); f.IsValid() && f.Type() == reflect.TypeFor[inbox.Config]() {
		f.Set(reflect.ValueOf(inbox.Config{
			Service: service, LockWait: 2 * lockWait, Deadline: 4 * lockWait, Logger: slog.New(slog.DiscardHandler),
		}))
	}
	for _, name := range []string{"AllowLossOnCrash", "AllowLossOnPowerFailure"} { // many test servers do not sync
		if f := c.FieldByName(name); f.Kind() == reflect.Bool {
			f.SetBool(true)
		}
	}

	return config
}
