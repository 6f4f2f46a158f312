//go:build long && unix

package shop

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/migrated"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheTutorialWorksWithOnlyThePrintedGrants(t *testing.T) {
	cli := migrated.CLI(t)
	for _, s := range []migrated.Setup{
		{Tool: "goose", Dialect: "postgres"},
		{Tool: "golang-migrate", Dialect: "postgres", Schema: "sekali"},
	} {
		t.Run(s.Tool, func(t *testing.T) {
			d := migrated.New(t, cli, s)
			testkit.Exec(t, d.Owner, "GRANT CREATE ON SCHEMA public TO "+d.Role) // the shop creates its own tables
			followTutorial(t, "DATABASE_URL="+d.DSN)

			twins := "SELECT count(*) FROM pg_tables WHERE tablename LIKE 'sekali%' AND tableowner = '" + d.Role + "'"
			if n := testkit.Count(t, d.Owner, twins); n > 0 {
				t.Errorf("the shop's Migrate has created %d tables", n)
			}
		})
	}
}
