package faults

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// table is one table of the database. A partitioned table counts as one.
type table struct {
	name     string // quoted, with its schema
	from     string // the name, without tables that inherit from it
	plain    string // as people write it
	columns  []string
	copy     string // of its rows after the seed; empty if it had none
	triggers []trigger
	touched  bool // by this test: only such tables are read and restored for each run
}

// query returns the result of a statement as text.
func (d *database) query(ctx context.Context, statement string) (*content, error) {
	rows, err := d.direct.QueryContext(ctx, statement)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	c := &content{}
	if c.columns, err = rows.Columns(); err != nil {
		return nil, err
	}
	return c, c.scan(rows)
}

// heartbeats are the tables that the inbox writes on a timer. They are neither compared nor restored.
var heartbeats = []string{"sekali_processes", "sekali_history", "sekali_instances", "sekali_crashes"}

// heartbeatColumns are such columns in other tables.
var heartbeatColumns = []string{"sekali_consumers.worked_at", "sekali_consumers.outages"}

// list finds the tables and their columns.
func (d *database) list(ctx context.Context) error {
	columns, err := d.query(ctx, d.dialect.tables)
	if err != nil {
		return err
	}

	for _, row := range columns.rows {
		name, plain, column, only := row[0], row[1], row[2], row[3]
		unqualified := plain[strings.LastIndex(plain, ".")+1:]
		if slices.Contains(heartbeats, unqualified) || slices.Contains(heartbeatColumns, unqualified+"."+strings.Trim(column, "\"`")) {
			continue
		}
		if n := len(d.tables); n == 0 || d.tables[n-1].name != name {
			d.tables = append(d.tables, &table{name: name, from: only + name, plain: plain})
		}
		last := d.tables[len(d.tables)-1]
		last.columns = append(last.columns, column)
	}
	return d.listTriggers(ctx)
}

// remember copies the tables that have rows, so that reset can restore them.
func (d *database) remember(ctx context.Context) error {
	if d.prepare != "" {
		if _, err := d.direct.ExecContext(ctx, d.prepare); err != nil {
			return err
		}
	}
	if err := d.list(ctx); err != nil {
		return err
	}

	d.seed = make(state, len(d.tables))
	for _, t := range d.tables {
		d.seed[t.plain] = &content{}
	}

	filled, err := d.withRows(ctx, d.tables)
	if err != nil {
		return err
	}
	for _, t := range filled {
		if err := d.keep(ctx, t); err != nil {
			return err
		}
	}
	return nil
}

// keep makes the rows of a table its seed.
func (d *database) keep(ctx context.Context, t *table) (err error) {
	statements := []string{"DELETE FROM " + t.copy, "INSERT INTO " + t.copy + " " + t.selectAll()}
	if t.copy == "" {
		t.copy = prefix + strconv.Itoa(slices.Index(d.tables, t))
		statements = []string{"CREATE TABLE " + t.copy + " AS " + t.selectAll()}
	}

	for _, statement := range statements {
		if _, err := d.direct.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	d.seed[t.plain], err = d.readTable(ctx, t)
	return err
}

// advance makes all tables as they are now the seed of later runs.
func (d *database) advance(ctx context.Context) error {
	if _, err := d.findTouched(ctx); err != nil {
		return err
	}
	now, err := d.read(ctx)
	if err != nil {
		return err
	}

	for _, t := range d.tables {
		if t.touched && !now[t.plain].equal(d.seed[t.plain]) {
			if err := d.keep(ctx, t); err != nil {
				return err
			}
		}
		t.touched = false
	}
	return nil
}

// withRows returns the tables that are not empty.
func (d *database) withRows(ctx context.Context, tables []*table) (filled []*table, err error) {
	const perStatement = 200
	for chunk := range slices.Chunk(tables, perStatement) {
		probes := make([]string, len(chunk))
		for i, t := range chunk {
			probes[i] = "(SELECT 1 FROM " + t.from + " LIMIT 1)"
		}

		found, err := d.query(ctx, "SELECT "+strings.Join(probes, ", "))
		if err != nil {
			return nil, err
		}
		for i, t := range chunk {
			if found.rows[0][i] == "1" {
				filled = append(filled, t)
			}
		}
	}
	return filled, nil
}

// findTouched marks the tables that differ from the seed, and reports whether one of them was not marked before.
// Unmarked tables are never restored, so it finds what any earlier run left there, also through a trigger.
func (d *database) findTouched(ctx context.Context) (more bool, err error) {
	var empty []*table
	for _, t := range d.tables {
		switch {
		case t.touched:
		case t.copy == "":
			empty = append(empty, t)
		default:
			now, err := d.readTable(ctx, t)
			if err != nil {
				return false, err
			}
			t.touched = !now.equal(d.seed[t.plain])
			more = more || t.touched
		}
	}

	filled, err := d.withRows(ctx, empty)
	for _, t := range filled {
		t.touched = true
	}
	return more || len(filled) > 0, err
}

// read returns all rows of all tables. For tables that are not touched, they are those of the seed.
func (d *database) read(ctx context.Context) (all state, err error) {
	all = maps.Clone(d.seed)
	for _, t := range d.tables {
		if !t.touched {
			continue
		}
		if all[t.plain], err = d.readTable(ctx, t); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (d *database) readTable(ctx context.Context, t *table) (*content, error) {
	c, err := d.query(ctx, t.selectAll())
	if err != nil {
		return nil, fmt.Errorf("read table %s: %w", t.plain, err)
	}
	return c, nil
}

func (t *table) selectAll() string {
	return "SELECT " + strings.Join(t.columns, ", ") + " FROM " + t.from
}
