package cli

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestCheckCanAcceptAServerWithoutFsync(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newShop(t, place{dsn: func(t *testing.T) string {
		return testkit.NewPostgresDatabase(t) + "&search_path=public,pg_catalog"
	}})
	s.call("migrate", "--apply").wants(exitDone)

	// This function comes before the server's own, and answers as Neon does.
	s.exec(`CREATE FUNCTION current_setting(text) RETURNS text LANGUAGE sql
		AS $$ SELECT CASE $1 WHEN 'fsync' THEN 'off' ELSE pg_catalog.current_setting($1) END $$`)

	s.call("inbox", "check").wants(exitLeft, "fsync is off", "--allow-loss-on-crash")
	s.call("inbox", "check", "--allow-loss-on-crash").wants(exitDone, "ok")
}
