package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Live says how a database describes the live table of claims, which may be older than Sekali.
type Live struct {
	// Package whose Migrate and Schema the errors name.
	Package string
	// Args of all three queries.
	Args []any
	// Faults returns a sentence for each reason why claims would not hold, except for those of
	// columns and keys.
	Faults string
	// Columns returns the fields of a Column.
	Columns string
	// Keys returns each unique key: its name, its columns in alphabetical order with commas, and
	// what is wrong with it or NULL.
	Keys string

	// Fault returns why a column cannot hold claims, and how to change that; "" if it can.
	Fault func(c Column) string
	// Fingerprint is the type of that column.
	Fingerprint string
}

// Column of a live table.
type Column struct {
	// Name in lower case, Type and Collation or NULL.
	Name, Type, Collation string
	// Length of a text, or digits of a time after the second.
	Length int64
	// Required: an INSERT must have a value for it.
	Required bool
	// Default value as SQL, or NULL.
	Default string
}

// Check returns an error with a sentence for each reason why claims would not hold in the table t.
// It completes t, and logs what the table cannot do.
func (l Live) Check(ctx context.Context, db *sql.Tx, t *Table, log *slog.Logger) (columns map[string]Column, err error) {
	var errs []error
	fault := func(format string, args ...any) {
		errs = append(errs, fmt.Errorf("table %s %w", t.Claims, fmt.Errorf(format, args...)))
	}
	columns = make(map[string]Column)
	err = Each(ctx, db, l.Columns, l.Args, func(rows *sql.Rows) error {
		var c Column
		var collation, value sql.NullString
		err := rows.Scan(&c.Name, &c.Type, &collation, &c.Length, &c.Required, &value)
		c.Collation, c.Default = collation.String, value.String
		columns[c.Name] = c
		return err
	})
	switch {
	case err != nil:
		return nil, err
	case len(columns) == 0:
		fix := fmt.Sprintf("call %s.Migrate, or run the statements of %[1]s.Schema with your migration tool", l.Package)
		return nil, advice.Errorf("table %s does not exist for this user: %s",
			t.Claims, advice.CreateTables(fix))
	}
	if err := Each(ctx, db, l.Faults, l.Args, func(rows *sql.Rows) error {
		var sentence string
		err := rows.Scan(&sentence)
		fault("%s", sentence)
		return err
	}); err != nil {
		return nil, err
	}
	for _, name := range []string{"consumer_name", "message_key", "processed_at"} {
		if _, ok := columns[name]; !ok {
			fault("has no column %s: set Table to another name, and ask this table through Config.Already", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(columns)) {
		switch c := columns[name]; name {
		case "consumer_name", "message_key", "processed_at", "fingerprint":
			if wrong := l.Fault(c); wrong != "" {
				fault("has the column %s %s, %s", c.Name, strings.TrimSpace(c.Type+" "+c.Collation), wrong)
			}
		default:
			if c.Required {
				fault("has the column %s, which is NOT NULL without a default: give it a default, or set Table to another name", c.Name)
			}
		}
	}
	found := false
	if err := Each(ctx, db, l.Keys, l.Args, func(rows *sql.Rows) error {
		var name, names string
		var wrong sql.NullString
		err := rows.Scan(&name, &names, &wrong)
		switch {
		case names != "consumer_name,message_key":
			fault("has another unique key, %s on (%s), which would refuse claims that do not exist: drop it", name, names)
		case wrong.String != "":
			fault("has the unique key %s, %s", name, wrong.String)
			fallthrough
		default:
			found = true
		}
		return err
	}); err != nil {
		return nil, err
	}
	if !found {
		fault("has no unique key on exactly (consumer_name, message_key), so it would not find duplicates: CREATE UNIQUE INDEX sekali_claim ON %s (consumer_name, message_key)", t.Claims)
	}
	if errs == nil {
		l.checkPrints(ctx, t, columns, log)
	}
	return columns, errors.Join(errs...)
}

// checkPrints notes the optional columns in t. It logs the statement for each missing print, because Migrate does not
// alter a table that the user made. Only a start reads the columns.
func (l Live) checkPrints(ctx context.Context, t *Table, columns map[string]Column, log *slog.Logger) {
	has := func(column, otherwise string) bool {
		_, found := columns[column]
		if !found {
			log.WarnContext(ctx, "table "+t.Claims+" has no column "+column+", so "+otherwise+"; add it, and then restart "+
				"every instance: ALTER TABLE "+t.Claims+" ADD COLUMN "+column+" "+l.Fingerprint)
		}
		return found
	}

	t.Fingerprint = has("fingerprint", "one key with two contents looks like a duplicate, and split claims cannot be marked")
	hasContent := has("content_print", "JSON is compared byte by byte, and message types are not compared")
	t.Content = t.Fingerprint && hasContent

	// Most consumers have no lanes, so only sekali explain tells of these columns.
	holdsBytes := func(column string) bool {
		c := columns[column]
		isLongEnough := c.Length == 0 || c.Length >= driver.MaxKeyBytes
		return slices.Contains([]string{"bytea", "varbinary", "blob"}, strings.ToLower(c.Type)) && isLongEnough
	}
	t.Lanes = holdsBytes("sekali_lane") && holdsBytes("sekali_type")
}

// Each runs a query and calls fn for each row.
func Each(ctx context.Context, db *sql.Tx, query string, args []any, fn func(rows *sql.Rows) error) (err error) {
	rows, err := db.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()
	for rows.Next() {
		if err := fn(rows); err != nil {
			return err
		}
	}
	return rows.Err()
}
