package join

import (
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// tableFacts is what the catalog says about a name in a statement. Runs share it, so it must not be changed.
type tableFacts struct {
	// tables has the tables that store its rows, sorted: those behind a view, the parent of a partition, or else the name
	// itself. It has anyTable for a view whose definition the user may not see.
	tables []string
	// keys has the columns of each unique key.
	keys [][]string

	// exists is false for the name of a WITH query.
	exists bool
	isView bool
	// isTemporary reports that no other transaction sees its rows.
	isTemporary bool
	// rowSecurity reports that a locking read finds only the rows that the table's policies let the user update.
	rowSecurity bool

	// These two describe a server of MySQL. database is a number that stands for the current database in named locks.
	isMariaDB bool
	database  string
}

// describeTable returns one fact in each row: a word, a blank and a value.
//
// On PostgreSQL, the search_path can differ from statement to statement. So the facts hold for the name in every schema: a
// key counts only if all tables of that name have it.
var describeTable = map[*sqldb.Dialect]string{
	sqldb.Postgres: ownMark + `WITH RECURSIVE named AS (
		SELECT oid, relkind, relrowsecurity, relhassubclass, relpersistence FROM pg_catalog.pg_class
		WHERE relname IN ($1, $2) AND relkind IN ('r', 'p', 'v', 'm', 'f')
	), behind AS (
		SELECT oid FROM named UNION SELECT unnest(ARRAY(
			SELECT d.refobjid FROM pg_catalog.pg_rewrite w JOIN pg_catalog.pg_depend d ON d.objid = w.oid
			WHERE w.ev_class = b.oid AND (SELECT relkind FROM pg_catalog.pg_class WHERE oid = b.oid) = 'v' AND w.ev_type = '1'
				AND d.classid = 'pg_catalog.pg_rewrite'::regclass AND d.refclassid = 'pg_catalog.pg_class'::regclass
			UNION ALL SELECT inhparent FROM pg_catalog.pg_inherits WHERE inhrelid = b.oid)) FROM behind b
	), keys AS (
		SELECT indrelid, (SELECT string_agg(lower(attname), ',' ORDER BY attname) FROM pg_catalog.pg_attribute
			WHERE attrelid = indrelid AND attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1])) AS columns
		FROM named JOIN pg_catalog.pg_index ON indrelid = oid
		WHERE indisunique AND indisvalid AND indimmediate AND indpred IS NULL AND indexprs IS NULL
			AND NOT (relkind = 'r' AND relhassubclass)
	)
	SELECT 'table ' || lower(relname) FROM pg_catalog.pg_class c WHERE oid = ANY (ARRAY(SELECT oid FROM behind))
		AND relkind <> 'v' AND NOT EXISTS (SELECT FROM pg_catalog.pg_inherits WHERE inhrelid = c.oid)
	UNION SELECT 'view' FROM named WHERE relkind = 'v'
	UNION SELECT 'temporary' FROM named HAVING bool_and(relpersistence = 't' AND relkind <> 'v')
	UNION SELECT 'policies' FROM named WHERE relrowsecurity
	UNION SELECT 'key ' || columns FROM keys GROUP BY columns HAVING count(DISTINCT indrelid) = (SELECT count(*) FROM named)`,

	sqldb.MySQL: ownMark + `SELECT CAST(CONCAT('version ', VERSION()) AS BINARY)
	UNION ALL SELECT CAST(CONCAT('database ', CRC32(IFNULL(DATABASE(), ''))) AS BINARY)
	UNION ALL SELECT CAST(CONCAT('table ', LOWER(table_name)) AS BINARY) FROM information_schema.tables
		WHERE table_schema = DATABASE() AND table_name = ? AND table_type <> 'VIEW'
	UNION ALL SELECT CAST(CONCAT('definition ', view_definition) AS BINARY) FROM information_schema.views
		WHERE table_schema = DATABASE() AND table_name = ?
	UNION ALL SELECT CAST(CONCAT('key ', LOWER(GROUP_CONCAT(IFNULL(column_name, '?')))) AS BINARY)
		FROM information_schema.statistics
		WHERE table_schema = DATABASE() AND table_name = ? AND non_unique = 0 GROUP BY index_name`,
}

// factsOf asks the catalog about a table of a statement, once a minute. If the server refuses the question, the name
// stands for itself, and has no key. Any other error fails the run.
func (j *Join) factsOf(ts tokens, table string) *tableFacts { return j.factsAtDepth(ts, table, 0) }

// deepestView ends the search through views that seem to use themselves, as one does that has the name of another
// database's table.
const deepestView = 8

func (j *Join) factsAtDepth(ts tokens, table string, depth int) *tableFacts {
	if table == anyTable || depth > deepestView {
		return &tableFacts{tables: []string{anyTable}, exists: true}
	}

	name := ts.spellingOf(table)
	if facts, known := j.rules.tables.get(name); known {
		return facts
	}

	args := []any{name, table} // with quotes or without
	if !j.postgres() {
		args = []any{name, name, name}
	}
	var rows []string
	answered, err := j.try(isRefusal, func() (err error) {
		rows, err = j.conn.Strings(describeTable[j.rules.Words.Dialect], args...)
		return err
	})

	facts := j.readFacts(rows, depth)
	facts.exists = len(facts.tables) > 0 || facts.isView || !answered
	if len(facts.tables) == 0 {
		facts.tables = []string{table}
	}
	if j.Refuse(err) == nil {
		j.rules.tables.set(strings.Clone(name), facts)
	}
	return facts
}

func (j *Join) readFacts(rows []string, depth int) *tableFacts {
	facts := new(tableFacts)
	for _, row := range rows {
		switch fact, value, _ := strings.Cut(row, " "); fact {
		case "table":
			facts.tables = append(facts.tables, value)
		case "key":
			facts.keys = append(facts.keys, strings.Split(value, ","))
		case "view":
			facts.isView = true
		case "definition":
			facts.isView = true
			facts.tables = append(facts.tables, j.tablesOfView(value, depth)...)
		case "temporary":
			facts.isTemporary = true
		case "policies":
			facts.rowSecurity = true
		case "version":
			facts.isMariaDB = strings.Contains(value, "MariaDB")
		case "database":
			facts.database = value
		}
	}
	facts.tables = distinct(facts.tables)
	return facts
}

// tablesOfView reads the definition of a view of MySQL. The definition is empty without the privilege SHOW VIEW.
func (j *Join) tablesOfView(definition string, depth int) (tables []string) {
	if definition == "" {
		return []string{anyTable}
	}

	ts := j.rules.Words.tokens(definition)
	for _, source := range ts.sources() {
		tables = append(tables, j.factsAtDepth(ts, source, depth+1).tables...)
	}
	return tables
}

// sharedTable returns a table whose rows both names stand for, or "".
func (f *tableFacts) sharedTable(other *tableFacts) string {
	switch {
	case slices.Contains(other.tables, anyTable) && f.exists:
		return f.tables[len(f.tables)-1]
	case slices.Contains(f.tables, anyTable):
		return other.tables[len(other.tables)-1]
	}

	for _, table := range f.tables {
		if slices.Contains(other.tables, table) {
			return table
		}
	}
	return ""
}
