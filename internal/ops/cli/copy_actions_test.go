package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
)

// failInEveryWay leaves a timer and a retry that are not due, a dead letter, an uncertain call and a set-aside event.
func (m *movable) failInEveryWay() {
	m.storeRetries()
	m.calls.Timeout = time.Second
	defer func() { m.calls.Timeout = 0 }()
	app := m.start()
	m.publish(app, errands, errand{Name: "retry", Lane: "a"})
	m.publish(app, errands, errand{Name: "letter", Lane: "b"})
	m.awaitRows("sekali_dead_letters", 1)
	m.publish(app, charges, errand{Name: "uncertain"})
	testkit.Until(m.t, "the letter of the call", func() bool {
		testkit.Exec(m.t, m.db, "UPDATE sekali_queued SET due_at = created_at WHERE topic = 'charges' AND holder = ''")
		return testkit.Count(m.t, m.db, "SELECT count(*) FROM sekali_dead_letters") == 2
	})
	m.stop(app)

	app = m.open()
	testkit.Must(m.t, app.InTx(m.t.Context(), func(ctx context.Context) error {
		return charges.PublishAt(ctx, app, time.Now().Add(time.Hour), "timer", errand{Name: "timer"})
	}))
	m.publish(app, charges, errand{Name: "set aside"})
	testkit.Must(m.t, app.Close())

	const columns = "event_id, topic, uuid, metadata, payload, created_at"
	testkit.Exec(m.t, m.db,
		"INSERT INTO sekali_outbox_aside ("+columns+", refused_at, reason) SELECT "+columns+", created_at, 'refused' FROM sekali_outbox",
		"DELETE FROM sekali_outbox")
}

func TestAnUndecidedCopyRefusesEveryActionThatRunsStoredWork(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, driver := range []string{"postgres", "mysql"} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			m := newMovable(t, driver)
			m.failInEveryWay()
			m.copyDatabase()

			retry := fmt.Sprint(testkit.Count(t, m.db, "SELECT min(id) FROM sekali_queued WHERE topic = 'errands'"))
			actions := []string{
				"timers run timer", "retries run " + retry, "outbox retry 1", "dlq redrive 1", "calls resolve 1 --not-made",
			}
			run := func(action string) result {
				return m.call(append(strings.Fields(action), "--why", "a test", "--yes")...)
			}
			refusesAll := func() {
				for _, action := range append(actions, "inbox retry-now errands") {
					run(action).wants(exitFailed, "withheld", "environment --original", "environment --discard")
				}
			}
			refusesAll()
			app := m.start()
			refusesAll()

			pub := middleware.Trust(effectPublisher{m})
			_, err := app.Letters().Redrive(t.Context(), pub, dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
			_, resumeErr := app.Letters().Resume(t.Context(), pub, "any", dlq.ResumeConfig{})
			if !errors.Is(err, environment.ErrUndecided) || !errors.Is(resumeErr, environment.ErrUndecided) {
				t.Errorf("a program's redrive ends with %v, and its resumption with %v", err, resumeErr)
			}

			for _, command := range []string{"timers list", "timers show timer", "retries list", "retries show " + retry} {
				m.call(strings.Fields(command)...).wants(exitDone, "withheld")
			}
			event := m.call("timers", "show", "timer", "--json").lines()[0]["event_id"].(string)
			m.call("explain", event).wants(exitDone, "withheld")

			ada := m.asOperator("ada")
			for _, page := range []string{"timer?id=1", "retry?id=" + retry} {
				ada.sees(page, http.StatusOK, "<dd>withheld</dd>", "!Run now")
			}
			for _, page := range []string{"timers", "retries", "outbox", "calls", "letters", "letter?id=1", "key?key=" + event} {
				ada.sees(page, http.StatusOK, "Work is withheld", "environment --original")
			}
			for _, form := range []string{
				"timer-run id=1", "retry-run id=" + retry,
				submit(t, ada.sees("outbox", http.StatusOK), "refused", "pick=1&do=retry"),
				submit(t, ada.sees("calls", http.StatusOK), "resolve", "pick=1&outcome=not-made"),
			} {
				ada.sees(form+"&why=a+test", http.StatusConflict, "withheld")
			}

			m.publish(app, errands, errand{Name: "new", Lane: "c"})
			m.wantEffects("new")
			m.decide("--original")
			for _, action := range actions {
				run(action).wants(exitDone)
			}
			m.wantEffects("timer", "retry", "set aside", "letter", "uncertain")
		})
	}
}

func TestAnUndecidedCopyRefusesAReplay(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	m := newMovable(t, "postgres")
	m.config.KeepSent = time.Hour
	app := m.start()
	m.publish(app, errands, errand{Name: "kept", Lane: "a"})
	m.wantEffects("kept")
	m.stop(app)
	testkit.Exec(t, m.db, "DELETE FROM processed_messages")
	m.schedule(m.open(), charges, "timer")
	testkit.Exec(t, m.db, `UPDATE sekali_outbox_relay SET holder = replace(holder, '"database":"', '"database":"1')`)

	replay := []string{"replay", "errands", "--intact", "--why", "a test", "--yes"}
	m.call(replay...).wants(exitFailed, "withheld", "environment --original")
	m.decide("--discard")
	m.call(replay...).wants(exitDone)
}

func TestAnUndecidedCopyKeepsItsRetriesOutOfTheOutbox(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	m := newMovable(t, "postgres")
	m.leaveWork()
	m.copyDatabase()
	m.env = []string{"SEKALI_INBOX=stock=" + m.dsn, "SEKALI_WHO=ada"} // the CLI cannot reach the new broker

	move := []string{"inbox", "accept-queue", "errands", "/artemis/errands", "--leave-behind", "--why", "a test", "--yes"}
	m.call(move...).wants(exitFailed, "withheld", "environment --original")
	m.awaitRows("sekali_queued", 1)
	m.decide("--original")
	m.call(move...).wants(exitDone)
	m.awaitRows("sekali_queued", 0)
}
