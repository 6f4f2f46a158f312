package recovery

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// sequenceGap is how many IDs Sequence.Advance skips.
	sequenceGap = 1_000_000
	// rangeParts limits the gap of a small type to one such part of its range.
	rangeParts = 32
)

// Sequence is a sequence of the application, or a table that generates IDs. A restore sets it back.
type Sequence struct {
	Name string
	// Advance is the SQL that skips IDs. It is empty for a SQLite table without AUTOINCREMENT, which has no counter.
	Advance string
}

// Sequences returns the application's sequences, ordered by name. MySQL hides those on which the user has no privilege.
func Sequences(ctx context.Context, db *sqldb.DB) (all []Sequence, err error) {
	read := sqliteSequences
	switch db.Dialect {
	case sqldb.Postgres:
		read = postgresSequences
	case sqldb.MySQL:
		read = mysqlSequences
	}

	err = db.Read(ctx, func(q *sqldb.Tx) { all = read(q) })
	all = slices.DeleteFunc(all, func(s Sequence) bool { return strings.HasPrefix(s.Name, "sekali_") })
	slices.SortFunc(all, func(a, b Sequence) int { return strings.Compare(a.Name, b.Name) })

	return all, err
}

// postgresSequences includes the sequences of SERIAL and identity columns, in all schemas.
func postgresSequences(q *sqldb.Tx) (all []Sequence) {
	query := fmt.Sprintf("SELECT sequencename::text, quote_literal(quote_ident(schemaname) || '.' || quote_ident(sequencename)), "+
		"increment_by * least(%d, (max_value::numeric - min_value) / abs(increment_by) / %d)::bigint "+
		"FROM pg_catalog.pg_sequences", sequenceGap, rangeParts)
	q.Each(func(scan func(...any)) {
		var name, literal string
		var gap int64
		scan(&name, &literal, &gap)
		all = append(all, Sequence{name, fmt.Sprintf("SELECT setval(%s, nextval(%[1]s) + %d);", literal, gap)})
	}, query)

	return all
}

var (
	autoIncrement = regexp.MustCompile(`\n\).*? AUTO_INCREMENT=(\d+)`)
	smallRanges   = map[string]uint64{"tinyint": 1 << 7, "smallint": 1 << 15, "mediumint": 1 << 23}
)

// mysqlSequences includes the SEQUENCE objects of MariaDB.
func mysqlSequences(q *sqldb.Tx) (all []Sequence) {
	kinds := make(map[string]string)
	add := func(scan func(...any)) {
		var name, kind string
		scan(&name, &kind)
		kinds[name] = kind
	}
	q.Each(add, "SELECT table_name, data_type FROM information_schema.columns "+
		"WHERE table_schema = database() AND extra LIKE '%auto_increment%'")
	q.Each(add, "SELECT table_name, table_type FROM information_schema.tables "+
		"WHERE table_schema = database() AND table_type = 'SEQUENCE'")

	for name, kind := range kinds {
		table := quoted("`", name)
		if kind == "SEQUENCE" {
			var next, increment int64
			q.One([]any{&next, &increment}, "SELECT next_not_cached_value, coalesce(nullif(increment, 0), 1) FROM "+table)
			all = append(all, Sequence{name, fmt.Sprintf("SELECT SETVAL(%s, %d);", table, next+increment*sequenceGap)})
			continue
		}

		var definition string // the counter in information_schema may be a day old
		q.One([]any{new(string), &definition}, "SHOW CREATE TABLE "+table)
		next := uint64(1)
		if match := autoIncrement.FindStringSubmatch(definition); match != nil {
			next, _ = strconv.ParseUint(match[1], 10, 64)
		}
		gap := uint64(sequenceGap)
		if size, small := smallRanges[kind]; small {
			gap = size / rangeParts
		}
		all = append(all, Sequence{name, fmt.Sprintf("ALTER TABLE %s AUTO_INCREMENT = %d;", table, next+gap)})
	}

	return all
}

func sqliteSequences(q *sqldb.Tx) (all []Sequence) {
	// A table has no row in sqlite_sequence until its first insert.
	const advance = "INSERT INTO sqlite_sequence SELECT %s, 0 WHERE %[1]s NOT IN (SELECT name FROM sqlite_sequence); " +
		"UPDATE sqlite_sequence SET seq = seq + %d WHERE name = %[1]s;"

	q.Each(func(scan func(...any)) {
		var s Sequence
		var hasCounter bool
		scan(&s.Name, &hasCounter)
		if hasCounter {
			s.Advance = fmt.Sprintf(advance, quoted("'", s.Name), sequenceGap)
		}
		all = append(all, s)
	}, "SELECT t.name, t.sql LIKE '%AUTOINCREMENT%' FROM sqlite_master AS t, pragma_table_info(t.name) AS c "+
		"WHERE t.type = 'table' AND c.pk > 0 GROUP BY t.name HAVING count(*) = 1 AND upper(max(c.type)) = 'INTEGER'")

	return all
}

func quoted(quote, text string) string {
	return quote + strings.ReplaceAll(text, quote, quote+quote) + quote
}
