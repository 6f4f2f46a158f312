package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
)

// TableSpec says how we use a table. Lists of columns are separated by ", ". A nullable column that we can do without is
// in none of them, so it may be present or absent.
type TableSpec struct {
	Name string
	// Inserted columns get a value from every INSERT.
	Inserted string
	// Nullable columns must accept NULL.
	Nullable string
	// Defaulted columns get their value from the database.
	Defaulted string
	// Updated: we also change its rows.
	Updated bool
	// IfExists: the caller deals with its absence.
	IfExists bool
}

// WriteReport says why tables cannot be written. Each error names its fix.
type WriteReport struct {
	// Broken is about the definitions of tables.
	Broken error
	// Denied is about the privileges of this user.
	Denied error
}

// Accept returns what Open must refuse. Missing privileges are only logged: the program may never write that table.
func (r WriteReport) Accept(ctx context.Context, log *slog.Logger) error {
	if r.Broken == nil && r.Denied != nil {
		log.WarnContext(ctx, "this user cannot write all tables: grant the privileges, "+
			"or set AllowReadOnly if this program only reads", "err", r.Denied)
	}
	return r.Broken
}

// CheckWritable examines tables in a schema; "" is that of the session. It only reads the catalog.
func (d *Dialect) CheckWritable(ctx context.Context, tx *sql.Tx, schema string, tables ...TableSpec) (r WriteReport, err error) {
	for _, t := range tables {
		columns, err := d.columns(ctx, tx, schema, t.Name)
		presence := Present
		if err == nil && len(columns) == 0 {
			presence, err = d.Find(ctx, tx, schema, t.Name, "")
		}
		if err != nil {
			return WriteReport{}, fmt.Errorf("read the definition of table %s: %w", t.Name, err)
		}

		if presence == Missing {
			if t.IfExists {
				continue
			}
			r.Broken = errors.Join(r.Broken, fmt.Errorf(
				"table %s does not exist: create it with Migrate, or with its statement in Schema", t.Name))
		} else if grant := t.missingGrant(columns); grant != "" {
			r.Denied = errors.Join(r.Denied, fmt.Errorf("table %s cannot be written: GRANT %s TO this user", t.Name, grant))
		} else {
			r.Broken = errors.Join(r.Broken, t.faults(columns))
		}
	}
	return r, nil
}

// missingGrant returns the privileges that this user needs, or "".
func (t TableSpec) missingGrant(columns []column) string {
	all := "SELECT, INSERT, UPDATE, DELETE ON " + t.Name
	if len(columns) == 0 || t.Updated && !slices.ContainsFunc(columns, func(c column) bool { return c.mayUpdate }) {
		return all
	}

	sequence := ""
	for _, c := range columns {
		if has(t.Inserted, c.name) && !c.mayInsert {
			return all
		}
		if c.deniedSequence.Valid {
			sequence = "USAGE ON SEQUENCE " + c.deniedSequence.String
		}
	}
	return sequence
}

func (t TableSpec) faults(columns []column) error {
	var errs []error
	fault := func(format, name string) {
		errs = append(errs, fmt.Errorf("table %s "+format, t.Name, name))
	}

	for name := range strings.SplitSeq(t.Inserted+", "+t.Nullable+", "+t.Defaulted, ", ") {
		if name != "" && !slices.ContainsFunc(columns, func(c column) bool { return c.name == name }) {
			fault("has no column %s: add it as in the statements of Schema", name)
		}
	}

	for _, c := range columns {
		switch inserted := has(t.Inserted, c.name); {
		case inserted && c.generated:
			fault("has the generated column %s, which takes no value: define it as in the statements of Schema", c.name)
		case inserted || !c.refusesNull:
		case has(t.Nullable, c.name):
			fault("has the column %s, which is NOT NULL: allow NULL in it", c.name)
		case c.hasDefault || c.generated:
		case has(t.Defaulted, c.name):
			fault("has the column %s without its default: define it as in the statements of Schema", c.name)
		default:
			fault("has the column %s, which is NOT NULL without a default: give it a default, or allow NULL in it", c.name)
		}
	}
	return errors.Join(errs...)
}

func has(list, name string) bool { return slices.Contains(strings.Split(list, ", "), name) }

// UnwritableError means that a write failed because of one of our tables, not because of the message. The consumer waits.
type UnwritableError struct {
	// Certain: the run is no attempt, even if other messages succeed. It is false if only a sample row was refused,
	// perhaps by a constraint that other rows meet.
	Certain bool
	// Err names the table and the fix.
	Err error
}

func (e *UnwritableError) Error() string { return e.Err.Error() }
func (e *UnwritableError) Unwrap() error { return e.Err }
