//go:build long

package blackbox

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAServiceWithoutThePrivilegeRunsAndIsSeen(t *testing.T) {
	dsn := testkit.NewPostgresDatabase(t)
	owner, role := testinbox.Open(t, "postgres", dsn), testkit.RoleName(t)
	testkit.Must(t, testinbox.Migrate(t, "postgres", owner))
	testkit.Exec(t, owner, "CREATE ROLE "+role+" LOGIN PASSWORD 'secret'",
		"GRANT ALL ON processed_messages, sekali_consumers, sekali_actions, sekali_processes TO "+role)
	t.Cleanup(func() { _, _ = owner.Exec("DROP OWNED BY " + role + "; DROP ROLE " + role) })

	limited, err := url.Parse(dsn)
	testkit.Must(t, err)
	limited.User = url.UserPassword(role, "secret")
	log := new(testkit.Log)
	box, err := testinbox.Inbox(t, "postgres", testinbox.Open(t, "postgres", limited.String()), inbox.Config{Service: "shop", Logger: log.Logger()})
	testkit.Must(t, err)
	operator, err := testinbox.Inbox(t, "postgres", owner, inbox.Config{})
	testkit.Must(t, err)

	register(t, box, "stock")
	handle(t.Context(), box, "order-1", nil)
	box.Ended(t.Context())
	box.Ended(t.Context())
	if _, err := history.Read(t.Context(), inboxlink.Of(box).History, history.Hour); !errors.Is(err, history.ErrNoTable) {
		t.Errorf("got %v", err)
	}
	r, err := history.Read(t.Context(), inboxlink.Of(operator).History, history.Hour)
	if err != nil || len(r.Unrecorded["stock"]) != 1 || strings.Count(log.String(), "GRANT") != 1 {
		t.Errorf("got %+v, %v, and the log:\n%s", r, err, log)
	}

	testkit.Exec(t, owner, "GRANT SELECT, INSERT, UPDATE, DELETE ON sekali_history, sekali_instances TO "+role)
	if r := read(t, box, history.Hour); total(r.Consumers["stock"]).Processed != 1 {
		t.Errorf("after the grant: %+v", r)
	}
}
