package sqldb

import (
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Grant gives a role the tables that the files create.
type Grant struct {
	// Role is not quoted. On MySQL it is a user, or user@host.
	Role string
	// ReadOnly grants only SELECT.
	ReadOnly bool
}

// serialColumn finds a column whose sequence needs a grant. An identity column needs none.
var serialColumn = regexp.MustCompile(`(?m)^ +id +BIGSERIAL\b`)

// privileges returns what the role gets on a table. Only migrations write the record.
func (g Grant) privileges(table string) string {
	if g.ReadOnly || table == recordTable {
		return "SELECT"
	}
	return "SELECT, INSERT, UPDATE, DELETE"
}

func (g Grant) grantee(d *Dialect) string {
	if d != MySQL {
		return d.quote(g.Role)
	}

	quote := func(name string) string { return d.quote(strings.Trim(name, "'`")) } // SHOW GRANTS prints the quotes
	if at := strings.LastIndex(g.Role, "@"); at >= 0 {
		return quote(g.Role[:at]) + "@" + quote(g.Role[at+1:])
	}
	return quote(g.Role)
}

// tablesOf returns the tables that steps create.
func tablesOf(steps []Step) (tables []string) {
	for _, step := range steps {
		if step.creates != "" {
			tables = append(tables, step.creates)
		}
	}
	return tables
}

// grantsOn returns the statements that give s.Grants what steps create. The main table comes last: MySQL commits each
// statement, and a running program takes a part for missing until it can see that table.
func (s Migrations) grantsOn(steps []Step) (all []string) {
	for _, g := range s.Grants {
		to := " TO " + g.grantee(s.Dialect)
		for _, step := range slices.Backward(steps) {
			if step.creates == "" {
				continue
			}

			all = append(all, s.qualify("GRANT "+g.privileges(step.creates)+" ON "+step.creates)+to)
			if !g.ReadOnly && serialColumn.MatchString(step.SQL) {
				all = append(all, s.qualify("GRANT USAGE ON SEQUENCE "+step.creates+"_id_seq")+to)
			}
		}
	}
	return all
}

// schemaGrants returns the statements that let s.Grants use PostgreSQL's schema of the tables.
func (s Migrations) schemaGrants() (all []string) {
	if s.Dialect != Postgres {
		return nil
	}

	schema := s.Home + s.Schema // only one is set
	for _, g := range s.Grants {
		if schema == "" {
			all = append(all, do("EXECUTE format('GRANT USAGE ON SCHEMA %I TO %I', current_schema(), "+literal(g.Role)+")"))
		} else {
			all = append(all, "GRANT USAGE ON SCHEMA "+s.Dialect.quote(schema)+" TO "+g.grantee(s.Dialect))
		}
	}
	return all
}

// grantStep grants what steps create. The catalog does not show grants, so it is always due.
func (s Migrations) grantStep(steps []Step) Step {
	run := func(ctx context.Context, conn *sql.Conn) error {
		for _, statement := range slices.Concat(s.schemaGrants(), s.grantsOn(steps)) {
			if _, err := conn.ExecContext(ctx, statement); err != nil {
				return err
			}
		}
		return s.checkGranted(ctx, conn, steps)
	}

	return Step{Name: "grant privileges", Due: func(Catalog) bool { return len(s.Grants) > 0 }, Run: run}
}

// checkGranted is for PostgreSQL, where a GRANT by a user who does not own the table only warns, and grants nothing.
func (s Migrations) checkGranted(ctx context.Context, conn *sql.Conn, steps []Step) error {
	if s.Dialect != Postgres {
		return nil
	}

	const query = `SELECT bool_and(has_table_privilege($1::text::name, oid, p) AND has_schema_privilege($1::text::name, relnamespace, 'USAGE'))
		FROM pg_class, unnest(string_to_array($3::text, ', ')) p WHERE oid = to_regclass($2::text)`
	for _, g := range s.Grants {
		for _, table := range tablesOf(steps) {
			var granted bool
			if err := conn.QueryRowContext(ctx, query, g.Role, s.qualify(table), g.privileges(table)).Scan(&granted); err != nil {
				return err
			}
			if !granted {
				return fmt.Errorf("role %q did not get table %s: connect as the owner of the table and its schema",
					g.Role, s.qualify(table))
			}
		}
	}
	return nil
}
