package sqliteinbox_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

func TestAJoiningPoolNeedsEitherStrictOrLenient(t *testing.T) {
	t.Parallel()
	box := boxOn(t, newFile(t), sqliteinbox.Config{})

	_, err := box.DB(inbox.DBConfig{})

	testkit.Says(t, fmt.Sprint(err), "DBConfig{Strict: true}", "DBConfig{Lenient: true}")
}
