package pgxinbox_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

func TestAJoiningPoolNeedsEitherStrictOrLenient(t *testing.T) {
	t.Parallel()
	for _, c := range []inbox.DBConfig{{}, {Strict: true, Lenient: true}} {
		refusal := fmt.Sprint(sqltest.Recovers("DB", func() { pgxinbox.DB(new(pgxpool.Pool), c) }))

		testkit.Says(t, refusal, "DBConfig{Strict: true}", "DBConfig{Lenient: true}")
	}
}
