package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// TableSpec says how we use a table. Lists of columns are separated by ", ". A nullable column that we can do without is
// in none of them, so it may be present or absent. Without Inserted, only the table's existence and the privileges are
// checked.
type TableSpec struct {
	Name string
	// Inserted columns get a value from every INSERT.
	Inserted string
	// Nullable columns must accept NULL.
	Nullable string
	// Defaulted columns get their value from the database.
	Defaulted string
	// AppendOnly tables need only SELECT and INSERT. All others need UPDATE and DELETE, too.
	AppendOnly bool
}

// WriteReport says why tables cannot be written. Each error names its fix.
type WriteReport struct {
	// Broken is about the definitions of tables.
	Broken error
	// Denied has a GRANT statement for each table and sequence on which this user lacks a privilege.
	Denied error
}

// Err returns all faults. An Open that may write refuses them, so that no statement meets them later.
func (r WriteReport) Err() error { return errors.Join(r.Broken, r.Denied) }

// CheckWritable examines tables in a schema; "" means the session's schema. It changes nothing, but on MySQL, tx must
// not be read-only, see beginPrivilegeCheck. If all is well, it sends one statement, and on MySQL two.
func (d *Dialect) CheckWritable(ctx context.Context, tx *sql.Tx, schema string, tables ...TableSpec) (WriteReport, error) {
	found, err := d.liveTables(ctx, tx, schema, tables)
	if err != nil {
		return WriteReport{}, fmt.Errorf("read the definitions of the tables: %w", err)
	}

	var r WriteReport
	for _, t := range found {
		switch {
		case t.presence == Missing:
			r.Broken = errors.Join(r.Broken, fmt.Errorf(
				"table %s does not exist: create it with Migrate, or with its statement in Schema", t.Name))
		case t.Inserted != "" && len(t.missingPrivileges()) == 0: // MySQL hides the columns that a user may not use
			r.Broken = errors.Join(r.Broken, t.faults(t.columns))
		}
	}

	grants, err := d.missingGrants(ctx, tx, schema, found)
	if err != nil {
		return WriteReport{}, fmt.Errorf("read the privileges of this user: %w", err)
	}
	r.Denied = deniedError(grants)
	return r, nil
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
