package cli

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The row is as it was at the first submission, so only the claim can tell the repeat from a new action.
func TestAnActionsIDIsClaimedWithItsChange(t *testing.T) {
	t.Parallel()
	for _, p := range places {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, p)
			s.register("stock")
			note := inbox.Note{ID: "first", Who: "ada", Why: "wrong prices"}
			_, err := s.box.Change(t.Context(), "stock", inbox.Change{Paused: new(true)}, note)
			testkit.Must(t, err)
			s.call("resume", "stock", "--why", "fixed").wants(exitDone)

			_, err = s.box.Change(t.Context(), "stock", inbox.Change{Paused: new(true)}, note)
			if !errors.Is(err, sqldb.ErrRepeated) || s.paused("stock") {
				t.Errorf("the repeat returns %v, and the consumer is paused: %t", err, s.paused("stock"))
			}
			entries, err := private.Of(s.box).ActionsOf(t.Context(), note.ID)
			if err != nil || len(entries) != 1 || entries[0].Action != "pause" {
				t.Errorf("the action has the entries %+v: %v", entries, err)
			}
		})
	}
}

func TestAResultComesOnlyFromTheAuditLog(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.storeWaiting("4711")
	v := logIn(s.caller)
	v.sees("timers?did=cancel&id=1", http.StatusOK, "!cancelled", "!"+resultNotice)
	v.sees("timers?done=0123456789abcdef01234567", http.StatusOK, "!"+resultNotice)

	_, at, page := v.open(v.form("timer?id=1", "Cancel permanently", ""))
	if !strings.Contains(page, resultNotice) || strings.Count(page, "done=") > 0 {
		t.Errorf("%s lacks the result, or its links repeat it:\n%s", at, page)
	}
}
