package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"slices"
)

// defaultClaimsTable is the only table whose name does not begin with "sekali".
const defaultClaimsTable = "processed_messages"

// A snapshot shows that all parts are complete, under their default names and in one schema. For any other database,
// it is empty.
type snapshot struct {
	states map[string]SchemaState // by component
	tables []TableSpec
	// migratesHere is false if a migration would use another schema of PostgreSQL's search path.
	migratesHere bool
}

// postgresLayout selects in how many schemas the search path finds our tables, the first of them, and
// snapshot.migratesHere.
const postgresLayout = `SELECT count(DISTINCT nspname), coalesce(min(nspname::text), ''),
	coalesce(bool_or(nspname = current_schema() OR ` + isHome + `), false) ` + fromTables + `
	WHERE (relname = '` + defaultClaimsTable + `' OR relname ` + ofAllComponents + `)
		AND relkind NOT IN ('i', 'I', 'S') AND pg_table_is_visible(c.oid)`

// sharedSnapshot returns the snapshot of pool's opening, and reads it if necessary. Without an opening, it is empty.
func (d *Dialect) sharedSnapshot(ctx context.Context, pool *sql.DB) (*opening, *snapshot) {
	o := currentOpening(pool).Load()
	if o == nil || !d.networked {
		return nil, new(snapshot)
	}

	if known := o.snapshot.Load(); known != nil {
		return o, known
	}
	found, err := d.readSnapshot(ctx, pool)
	if err != nil { // each component reads for itself, and reports the error if it lasts
		found = snapshot{}
	}
	o.snapshot.Store(&found)
	if len(found.tables) > 0 { // another database would not have understood the statements
		o.dialect.Store(d)
	}

	return o, &found
}

func (d *Dialect) readSnapshot(ctx context.Context, pool *sql.DB) (_ snapshot, err error) {
	tx, err := d.Begin(ctx, pool, sql.TxOptions{ReadOnly: true}, DefaultTimeout)
	if err != nil {
		return snapshot{}, err
	}
	defer tx.End(&err)

	found := snapshot{states: make(map[string]SchemaState), migratesHere: true}
	var schema string
	if d == Postgres {
		var schemas int
		err := tx.QueryRowContext(tx.ctx, postgresLayout).Scan(&schemas, &schema, &found.migratesHere)
		if err != nil || schemas != 1 {
			return snapshot{}, err
		}
	}

	query, args := d.catalog(schema, defaultClaimsTable, ofAllComponents, false)
	objects, err := readObjects(tx.ctx, tx.Tx, defaultClaimsTable, query, args)
	if err != nil || !(Catalog{objects: objects}).readable(recordTable) {
		return snapshot{}, err
	}
	records, err := readRecords(tx.ctx, tx.Tx)
	if err != nil {
		return snapshot{}, err
	}

	for _, part := range Parts {
		s, err := FindMigrations(part, d.Name, "")
		if err != nil { // the program does not link it
			continue
		}

		c := Catalog{objects: objects, record: records[part]}
		if c.rowZero, err = s.findRowsZero(tx.ctx, tx.Tx, c); err != nil {
			return snapshot{}, err
		}
		state, err := s.stateOf(c)
		if err != nil || !state.complete() {
			return snapshot{}, err
		}
		found.states[part] = state
		found.tables = append(found.tables, s.tableSpecs()...)
	}
	return found, nil
}

func (p *snapshot) hasTable(name string) bool {
	return slices.ContainsFunc(p.tables, func(t TableSpec) bool { return t.Name == name })
}

// stateOf returns the state of a part, unless the snapshot is empty or the user has chosen the part's names.
func (p *snapshot) stateOf(s Migrations) (state SchemaState, known bool) {
	hasDefaultNames := s.Schema == "" && s.Home == "" && (s.Table == "" || s.Table == s.main())
	state, known = p.states[s.Component]

	return state, known && hasDefaultNames
}

// find returns the state of the tables that a program's statements would use.
func (s Migrations) find(ctx context.Context, pool *sql.DB) (SchemaState, error) {
	_, shared := s.Dialect.sharedSnapshot(ctx, pool)
	if state, known := shared.stateOf(s); known {
		return state, nil
	}

	return s.inspect(ctx, pool, true)
}

// isKnownCurrent reports that a snapshot shows no work for Apply. It reads none, because in a new database each part's
// migration would outdate it again.
func (s Migrations) isKnownCurrent(pool *sql.DB) bool {
	o := currentOpening(pool).Load()
	if o == nil || len(s.Grants) > 0 {
		return false
	}
	shared := o.snapshot.Load()
	if shared == nil {
		return false
	}

	state, known := shared.stateOf(s)
	return known && shared.migratesHere && len(state.Due) == 0
}

// areKnownWritable reports that the shared reads show no fault of these tables, which are in the session's schema.
func (d *Dialect) areKnownWritable(ctx context.Context, pool *sql.DB, specs []TableSpec) bool {
	o, shared := d.sharedSnapshot(ctx, pool)
	if len(shared.tables) == 0 {
		return false
	}
	live, err := remember(&o.live, func() (*map[string]liveTable, error) {
		byName, err := d.readLiveTables(ctx, pool, shared.tables)
		return &byName, err
	})
	if err != nil {
		return false
	}

	for _, spec := range specs {
		t := (*live)[spec.Name]
		t.TableSpec = spec
		if t.presence != Present || t.lacksGrant() || t.Inserted != "" && t.faults(t.columns) != nil {
			return false
		}
	}
	return true
}

func (d *Dialect) readLiveTables(ctx context.Context, pool *sql.DB, specs []TableSpec) (_ map[string]liveTable, err error) {
	tx, err := d.beginPrivilegeCheck(ctx, pool)
	if err != nil {
		return nil, err
	}
	defer tx.End(&err)

	tables, err := d.liveTables(tx.ctx, tx.Tx, "", specs)
	byName := make(map[string]liveTable)
	for _, t := range tables {
		byName[t.Name] = t
	}
	return byName, err
}

// readRecords returns the record of each component.
func readRecords(ctx context.Context, tx transaction) (_ map[string]record, err error) {
	rows, err := tx.QueryContext(ctx, "SELECT component, max(version), max(oldest_reader) FROM "+recordTable+
		" GROUP BY component")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	records := make(map[string]record)
	for rows.Next() {
		var component string
		var r record
		if err := rows.Scan(&component, &r.version, &r.oldestReader); err != nil {
			return nil, err
		}
		records[component] = r
	}
	return records, rows.Err()
}
