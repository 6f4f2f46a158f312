package pginbox_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// localCommits checks the warning about commits that do not wait for the synchronous standby.
func localCommits(t *testing.T, server *testkit.Server) {
	t.Helper()
	dsn := server.NewDatabase()
	admin := open(t, "postgres", dsn)
	if err := pginbox.Migrate(t.Context(), admin, pginbox.Config{}); err != nil {
		t.Fatal(err)
	}
	defer configure(t, admin, "synchronous_commit", "local")()

	warns := func() bool {
		var log bytes.Buffer
		config := inbox.Config{Service: "shop", Logger: slog.New(slog.NewTextHandler(&log, nil))}
		if _, err := pginbox.Open(t.Context(), admin, pginbox.Config{Config: config}); err != nil {
			t.Fatal(err)
		}
		return strings.Contains(log.String(), "synchronous_commit is local")
	}
	if warns() {
		t.Error("a warning without a standby")
	}
	defer configure(t, admin, "synchronous_standby_names", "away")()
	if !warns() {
		t.Error("no warning with a standby")
	}
}
