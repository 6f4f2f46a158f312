package faults

import (
	"database/sql"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// state is everything that a run left: the tables by their names, and the messages that the handler
// returned.
type state map[string]*content

// content is the rows of one table.
type content struct {
	columns []string
	rows    [][]string
}

func (c *content) scan(rows *sql.Rows) error {
	for rows.Next() {
		values, into := make([]any, len(c.columns)), make([]any, len(c.columns))
		for i := range values {
			into[i] = &values[i]
		}
		if err := rows.Scan(into...); err != nil {
			return err
		}
		row := make([]string, len(values))
		for i, v := range values {
			row[i] = text(v)
		}
		c.rows = append(c.rows, row)
	}
	return rows.Err()
}

func text(v any) string {
	switch v := v.(type) {
	case nil:
		return "NULL"
	case []byte:
		return string(v)
	case time.Time:
		return v.UTC().Format(time.RFC3339Nano)
	}
	return fmt.Sprint(v)
}

func (c *content) equal(other *content) bool {
	missing, more := c.minus(other, nil), other.minus(c, nil)
	return len(missing) == 0 && len(more) == 0
}

// minus returns the rows that other does not have. Columns that vary do not count.
func (c *content) minus(other *content, vary map[string]*varying) [][]string {
	if c == nil || c == other {
		return nil
	}
	has := make(map[string]int)
	if other != nil {
		for _, row := range other.rows {
			has[other.key(row, vary)]++
		}
	}
	var more [][]string
	for _, row := range c.rows {
		if k := c.key(row, vary); has[k] > 0 {
			has[k]--
		} else {
			more = append(more, row)
		}
	}
	return more
}

func (c *content) key(row []string, vary map[string]*varying) string {
	var b strings.Builder
	for i, value := range row {
		if vary[c.columns[i]] == nil {
			fmt.Fprintf(&b, "%q ", value)
		}
	}
	return b.String()
}

// nature has the columns, by their tables, that differ between two undisturbed runs: random ids, times,
// numbers from a sequence.
type nature map[string]map[string]*varying

// learn adds the columns that differ between two states.
func (n nature) learn(a, b state) {
	for name, was := range a {
		is := b[name]
		if is == nil || is == was || len(was.rows) == 0 || isOurs(name) || len(is.rows) != len(was.rows) {
			continue
		}

		for i, column := range was.columns {
			if !slices.Equal(was.column(i), is.column(i)) {
				n.add(name, column, was.column(i), is.column(i))
			}
		}

		if len(was.minus(is, n[name])) > 0 { // the same values in other rows: the handler picks a row by chance
			for i, column := range was.columns {
				n.add(name, column, was.column(i), is.column(i))
			}
		}
	}
}

func (n nature) add(table, column string, was, is []string) {
	if n[table] == nil {
		n[table] = make(map[string]*varying)
	}
	if n[table][column] == nil {
		n[table][column] = newVarying(was)
	}
	n[table][column].learn(is)
}

func (c *content) column(i int) []string {
	values := make([]string, len(c.rows))
	for r, row := range c.rows {
		values[r] = row[i]
	}
	slices.Sort(values)
	return values
}

// change is how one table differs from what it should be.
type change struct {
	table         string
	columns       []string
	more, missing [][]string
	inVarying     bool // only columns differ that also vary between undisturbed runs
}

// compare returns the tables that differ, in the order of their names.
func (n nature) compare(want, got state) (changes []change) {
	names := maps.Clone(want)
	maps.Copy(names, got)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if isOurs(name) || want[name] == nil && len(got[name].rows) == 0 {
			continue
		}
		c := change{table: name, columns: names[name].columns, more: got[name].minus(want[name], n[name]), missing: want[name].minus(got[name], n[name])}
		if len(c.more)+len(c.missing) == 0 && !n.allows(name, got[name]) {
			c.more, c.missing, c.inVarying = got[name].minus(want[name], nil), want[name].minus(got[name], nil), true
		}
		if c.columns == nil && want[name] != nil {
			c.columns = want[name].columns
		}
		if len(c.more)+len(c.missing) > 0 {
			changes = append(changes, c)
		}
	}
	return changes
}

// allows reports whether the varying columns of a table have what all undisturbed runs have in common.
func (n nature) allows(table string, got *content) bool {
	for column, v := range n[table] {
		if !v.allows(got.column(slices.Index(got.columns, column))) {
			return false
		}
	}
	return true
}

// forgetOurs removes the IDs and times that Sekali gives to messages. They say nothing about a handler.
func (n nature) forgetOurs() {
	for _, table := range []string{outboxTable, timersTable, messages} {
		for _, column := range []string{"id", "event_id", "uuid", "created_at"} {
			delete(n[table], column)
		}
		if len(n[table]) == 0 {
			delete(n, table)
		}
	}
}

// String lists the columns by their tables.
func (n nature) String() string {
	var tables []string
	for _, name := range slices.Sorted(maps.Keys(n)) {
		tables = append(tables, name+" ("+strings.Join(slices.Sorted(maps.Keys(n[name])), ", ")+")")
	}
	return strings.Join(tables, ", ")
}

// isOurs reports whether a table is Sekali's bookkeeping, which differs after each run. The outbox has effects.
func isOurs(table string) bool {
	name := table[strings.LastIndex(table, ".")+1:]
	if strings.HasPrefix(name, outboxTable) {
		return name == outboxTable+"_relay"
	}

	return name == "processed_messages" || strings.HasPrefix(name, "sekali_")
}

// The tables of Sekali that the kit reads.
const (
	outboxTable  = "sekali_outbox"
	timersTable  = "sekali_outbox_later"
	heldMessages = "sekali_order_held"
)
