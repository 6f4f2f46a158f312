package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
)

// missingPrivileges returns what this user needs on the whole table, and lacks.
func (t liveTable) missingPrivileges() []string {
	needed := []string{"SELECT", "INSERT", "UPDATE", "DELETE"}
	if t.AppendOnly {
		needed = needed[:2]
	}
	if len(t.columns) == 0 {
		return needed
	}

	return slices.DeleteFunc(needed, func(privilege string) bool {
		lacksIt := func(c column) bool { return !strings.Contains(c.privileges, strings.ToLower(privilege)) }
		return !slices.ContainsFunc(t.columns, lacksIt)
	})
}

// deniedSequence returns the index of a column whose sequence this user may not use, or -1.
func (t liveTable) deniedSequence() int {
	return slices.IndexFunc(t.columns, func(c column) bool { return c.deniedSequence.Valid })
}

func (t liveTable) lacksGrant() bool {
	return len(t.missingPrivileges()) > 0 || t.deniedSequence() >= 0
}

// missingGrants returns the statements that give this user what it lacks.
func (d *Dialect) missingGrants(ctx context.Context, tx *sql.Tx, schema string, tables []liveTable) ([]string, error) {
	var grants []string
	for _, t := range tables {
		if t.presence == Missing || !t.lacksGrant() {
			continue
		}

		table, user, err := d.grantNames(ctx, tx, schema, t.Name)
		if err != nil {
			return nil, err
		}
		if privileges := t.missingPrivileges(); len(privileges) > 0 {
			grants = append(grants, fmt.Sprintf("GRANT %s ON %s TO %s;", strings.Join(privileges, ", "), table, user))
		}
		if sequence := t.deniedSequence(); sequence >= 0 {
			name := t.columns[sequence].deniedSequence.String
			grants = append(grants, fmt.Sprintf("GRANT USAGE ON SEQUENCE %s TO %s;", name, user))
		}
	}
	return grants, nil
}

func deniedError(grants []string) error {
	if len(grants) == 0 {
		return nil
	}
	return fmt.Errorf("this user lacks privileges; let the tables' owner run:\n%s", strings.Join(grants, "\n"))
}

// grantNames returns the names of a table and of this user in a form that works in any session.
func (d *Dialect) grantNames(ctx context.Context, tx *sql.Tx, schema, name string) (table, user string, err error) {
	if d == Postgres {
		err = tx.QueryRowContext(ctx, `SELECT relnamespace::regnamespace::text || '.' || quote_ident(relname),
			quote_ident(current_user) FROM pg_class WHERE oid = to_regclass($1::text)`,
			qualified(`"`, schema, d.quote(name))).Scan(&table, &user)
		return table, user, err
	}

	var database sql.NullString
	if err := tx.QueryRowContext(ctx, "SELECT DATABASE(), CURRENT_USER()").Scan(&database, &user); err != nil {
		return "", "", err
	}
	schema = cmp.Or(schema, database.String)
	if at := strings.LastIndexByte(user, '@'); at >= 0 {
		user = d.quote(user[:at]) + "@" + d.quote(user[at+1:])
	}
	return qualified("`", schema, d.quote(name)), user, nil
}

// beginPrivilegeCheck begins a transaction that changes nothing. On MySQL it must not be read-only: the server would refuse
// to explain a DELETE, and with rejectReadOnly the driver then closes the connection.
func (d *Dialect) beginPrivilegeCheck(ctx context.Context, pool *sql.DB) (*TimedTx, error) {
	return d.Begin(ctx, pool, sql.TxOptions{ReadOnly: d != MySQL}, DefaultTimeout)
}

// addDeletePrivileges completes the privileges of MySQL's columns. Its catalog shows DELETE only grant by grant, and not
// at all if it comes from a role. So the server is asked to explain a DELETE from all tables, and only if it refuses
// that, from each.
func addDeletePrivileges(ctx context.Context, tx *sql.Tx, schema string, tables []liveTable) error {
	var names []string
	var visible []liveTable
	for _, t := range tables {
		if len(t.columns) > 0 {
			names = append(names, qualified("`", schema, MySQL.quote(t.Name)))
			visible = append(visible, t)
		}
	}
	if len(names) == 0 {
		return nil
	}

	list := strings.Join(names, ", ")
	all, err := isAllowed(ctx, tx, "DELETE "+list+" FROM "+list)
	if err != nil {
		return err
	}

	for i, t := range visible {
		allowed := all
		if !allowed {
			if allowed, err = isAllowed(ctx, tx, "DELETE FROM "+names[i]); err != nil {
				return err
			}
		}
		if allowed {
			for j := range t.columns {
				t.columns[j].privileges += ",delete"
			}
		}
	}
	return nil
}

// isAllowed reports whether this user of MySQL has the privileges for a DELETE, without running it.
func isAllowed(ctx context.Context, tx *sql.Tx, statement string) (bool, error) {
	_, err := tx.ExecContext(ctx, "EXPLAIN "+statement+" WHERE 1 = 0")
	switch {
	case HasCode(err, "1175", "1290", "1792", "1836"): // sql_safe_updates, or a read-only server or transaction
		return true, nil
	case IsDenied(err):
		return false, nil
	}
	return err == nil, err
}
