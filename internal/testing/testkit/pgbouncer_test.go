package testkit

import (
	"net/url"
	"os/exec"
	"strings"
	"testing"
)

func TestPgBouncerFollowsAGivenPostgres(t *testing.T) {
	FullOnly(t)
	t.Parallel()
	if _, err := exec.LookPath("pgbouncer"); err != nil { // as where Docker runs the servers
		t.Skip("install the package pgbouncer")
	}
	server, err := url.Parse(Postgres(t))
	if err != nil {
		t.Fatal(err)
	}
	admin, env := onPostgres(t, Postgres(t)), home(t)

	for range 2 { // the URL changes while PgBouncer is up
		user := Name(t)
		admin("CREATE USER " + user + ` PASSWORD 'a''b @/\n%'`)
		t.Cleanup(func() { admin("DROP USER " + user) })
		server.User = url.UserPassword(user, `a'b @/\n%`)

		t.Cleanup(func() { mustScript(t, env, "down") })
		mustScript(t, append(env, "SEKALI_POSTGRES_URL="+server.String()), "up", "pgbouncer")
		pooled := strings.Split(mustScript(t, env, "env", "pgbouncer"), "'")[1]
		onPostgres(t, pooled)("DO $$ BEGIN ASSERT current_user = '" + user + "'; END $$")
	}
}
