package source

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

var (
	asOwner = advice.Textf(`connect as the owner of the tables, or give the owner the output of "%s"`,
		advice.Migrate.Flags("--print"))
	seeRoles = advice.Prose("give this user the role of a reader or an operator, see " +
		advice.Manual + "reference/permissions.md")
)

func grant(privileges, object string) advice.Text {
	return advice.Textf("if this user should be allowed, GRANT %s ON %s TO this user "+
		"("+advice.Manual+"reference/permissions.md has whole roles)", privileges, object)
}

var (
	postgresDenied = regexp.MustCompile(`^permission denied for (table|sequence|schema) (.+)`)
	plainName      = regexp.MustCompile(`^[a-z_][a-z0-9_]*$`)
	ddl            = regexp.MustCompile(`(?m)^\s*(ALTER|CREATE|DROP|INDEX)\b`)
)

// postgresGrant advises what the refused statement needs, and no more.
func postgresGrant(e *pgconn.PgError) advice.Text {
	found := postgresDenied.FindStringSubmatch(e.Message)
	switch {
	case strings.HasPrefix(e.Message, "must be owner") || ddl.MatchString(e.InternalQuery): // no GRANT allows ALTER TABLE
		return asOwner
	case found == nil: // the server may speak another language
		return seeRoles
	}

	object, name := strings.ToUpper(found[1]), found[2]
	if !plainName.MatchString(name) {
		name = pgx.Identifier{name}.Sanitize()
	}
	switch {
	case object != "TABLE":
		return grant("USAGE", object+" "+name)
	case e.InternalQuery == "":
		return seeRoles
	}

	return grant(needs(e.InternalQuery, found[2]), name)
}

// needs returns the privileges that a statement needs on one of its tables. Every change but a plain INSERT also reads.
func needs(statement, table string) string {
	has := func(pattern string) bool {
		name := ` +(\S+\.)?"?` + regexp.QuoteMeta(table) + `\b`
		return regexp.MustCompile(`(?s)\b` + strings.ReplaceAll(pattern, " t", name)).MatchString(statement)
	}

	var all []string
	inserts := has(`INSERT INTO t`)
	if !inserts || has(`(FROM t|RETURNING|ON CONFLICT)`) {
		all = append(all, "SELECT")
	}
	if inserts {
		all = append(all, "INSERT")
	}
	if has(`UPDATE t`) || inserts && has(`DO UPDATE`) || has(`FROM t.*\bFOR (NO KEY |KEY )?(UPDATE|SHARE)`) {
		all = append(all, "UPDATE")
	}
	if has(`DELETE FROM t`) {
		all = append(all, "DELETE")
	}

	return strings.Join(all, ", ")
}

// refusals adds the statement to PostgreSQL's refusal, which names the table but not the privilege.
type refusals struct{}

// TraceQueryStart implements pgx.QueryTracer, whose two calls share only the context.
func (r refusals) TraceQueryStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryStartData) context.Context {
	return context.WithValue(ctx, r, data.SQL)
}

// TraceQueryEnd implements pgx.QueryTracer.
func (r refusals) TraceQueryEnd(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryEndData) {
	if e, ok := errors.AsType[*pgconn.PgError](data.Err); ok && e.InternalQuery == "" {
		e.InternalQuery, _ = ctx.Value(r).(string)
	}
}

// mySQLDenied reads the refusals of MySQL, which names the table, and of MariaDB, which names database and table.
var mySQLDenied = regexp.MustCompile("^([A-Z, ]+?)( with locking clause)? command denied .* table (?:'(.+)'|(`.+`))$")

func mySQLGrant(e *mysql.MySQLError) advice.Text {
	found := mySQLDenied.FindStringSubmatch(e.Message)
	switch {
	case ddl.MatchString(e.Message):
		return asOwner
	case found == nil:
		return seeRoles
	case found[2] != "":
		found[1] = "SELECT, UPDATE"
	}

	return grant(found[1], cmp.Or(found[4], "`"+strings.ReplaceAll(found[3], "`", "``")+"`"))
}
