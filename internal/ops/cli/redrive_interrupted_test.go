package cli

import (
	"database/sql"
	"net/http"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestALetterWithoutAKeyThatIsLeftInSendingHasAWayOn(t *testing.T) {
	t.Parallel()
	team := newPlainTeam(t, places[1], "classic")
	team.fail(nil, "order.paid", "order.paid")
	team.collect(2)
	db, err := sql.Open("pgx", team.dsn)
	testkit.Must(t, err)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), "UPDATE sekali_dead_letters SET state = 'sending', run_id = 'killed'")
	testkit.Must(t, err)

	team.redrive().wants(exitLeft, "may have sent 2 letters", "sekali dlq reopen ID --state sending")
	team.call("dlq", "show", "1").wants(exitDone, "sekali dlq reopen 1 --state sending")
	team.call("dlq", "reopen", "1", "--state", "sending", "--why", "it has not arrived").wants(exitDone, "1 letter reopened")

	v := logIn(team.caller)
	if _, _, page := v.open("letter?id=2"); strings.Contains(page, "Redrive although") {
		t.Errorf("the page offers a redrive that sends nothing:\n%s", page)
	}
	v.sees(v.form("letter?id=2", "Reopen", "why=x"), http.StatusOK, resultNotice)

	if n := testkit.Count(t, db, "SELECT count(*) FROM sekali_dead_letters WHERE run_id = 'killed'"); n > 0 {
		t.Errorf("the killed run counts %d letters as sent", n)
	}

	team.redrive().wants(exitDone, "2 sent")
	team.expect(true, "order.paid", "order.paid")
}
