package sqlstore

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Default names.
const (
	DefaultTable  = "processed_messages"
	ConsumerTable = "sekali_consumers"
	ActionTable   = "sekali_actions"
	ProcessTable  = "sekali_processes"
	HistoryTable  = "sekali_history"
	InstanceTable = "sekali_instances"
	CrashTable    = "sekali_crashes"
)

// Table holds the names of the store's tables, quoted, and what the live table
// can do.
type Table struct {
	// Schema and Name as given, not quoted. Schema is "" without one.
	Schema, Name string
	// These are quoted and qualified.
	Claims, Consumers, Actions, Processes, History, Instances, Crashes string
	// Fingerprint: the claims table has the column.
	Fingerprint bool
	// Content: it has the column content_print, too.
	Content bool
	// Lanes: it has the columns sekali_lane and sekali_type.
	Lanes bool
}

// MaxOptional is the number of the columns that a table of the user may lack.
const MaxOptional = 4

// OptionalColumns continues a list of columns with those optional columns that the table has.
func (t Table) OptionalColumns() string {
	var fingerprint, content, lanes string
	if t.Fingerprint {
		fingerprint = ", fingerprint"
	}
	if t.Content {
		content = ", content_print"
	}
	if t.Lanes {
		lanes = ", sekali_lane, sekali_type"
	}
	return fingerprint + content + lanes
}

// AppendOptional appends a claim's value for each of OptionalColumns. Nil is NULL.
func (t Table) AppendOptional(values [][]byte, c driver.Claim) [][]byte {
	if t.Fingerprint {
		values = append(values, c.Fingerprint)
	}
	if t.Content {
		values = append(values, c.Content)
	}

	switch {
	case !t.Lanes:
		return values
	case c.Lane == "":
		return append(values, nil, nil)
	}
	return append(values, []byte(c.Lane), []byte(c.Type))
}

// OptionalValues continues a list of values with those for OptionalColumns. write returns the SQL for one value.
func (t Table) OptionalValues(c driver.Claim, write func(value []byte) string) string {
	list := make([]string, 1, 1+MaxOptional) // the empty first element makes the leading comma
	for _, value := range t.AppendOptional(make([][]byte, 0, MaxOptional), c) {
		list = append(list, write(value))
	}
	return strings.Join(list, ", ")
}

// Prints selects the fingerprint and the content print of the claim p, with null for a missing column.
func (t Table) Prints(null string) string {
	switch {
	case t.Content:
		return "p.fingerprint, p.content_print"
	case t.Fingerprint:
		return "p.fingerprint, " + null
	}
	return null + ", " + null
}

// DefaultNames returns the table without a schema.
func DefaultNames(quote func(string) string) Table {
	return Table{Name: DefaultTable, Fingerprint: true}.In("", quote)
}

// ParseTable reads "name" or "schema.name". The registry lives beside it.
func ParseTable(name string, quote func(string) string) (Table, error) {
	if name == "" {
		name = DefaultTable
	}
	t := Table{Name: name, Fingerprint: true}
	if schema, rest, ok := strings.Cut(name, "."); ok {
		t.Schema, t.Name = schema, rest
	}
	for part := range strings.SplitSeq(name, ".") {
		if part == "" || !utf8.ValidString(part) || strings.ContainsRune(part, 0) {
			return t, fmt.Errorf("Table is %q: give a name, or a schema and a name with a dot between", name)
		}
	}
	if strings.Contains(t.Name, ".") {
		return t, fmt.Errorf("Table is %q: at most one dot, between schema and name", name)
	}
	return t.In(t.Schema, quote), nil
}

// In returns the table with its names in a schema; "" is the search path.
func (t Table) In(schema string, quote func(string) string) Table {
	full := func(name string) string {
		if schema == "" {
			return quote(name)
		}
		return quote(schema) + "." + quote(name)
	}
	t.Schema = schema
	t.Claims, t.Consumers, t.Actions, t.Processes = full(t.Name), full(ConsumerTable), full(ActionTable), full(ProcessTable)
	t.History, t.Instances, t.Crashes = full(HistoryTable), full(InstanceTable), full(CrashTable)
	return t
}

// QuoteDouble quotes an identifier as standard SQL does.
func QuoteDouble(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// QuoteBacktick quotes an identifier as MySQL does.
func QuoteBacktick(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

func quoteOf(d *sqldb.Dialect) func(string) string {
	if d.MySQL() {
		return QuoteBacktick
	}
	return QuoteDouble
}
