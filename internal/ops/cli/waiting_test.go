package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// storeWaiting stores an order's retry, a message behind it, and its timer.
func (s *shop) storeWaiting(order string) {
	ctx := s.t.Context()
	s.create("outbox", "queues")
	c := inbox.Consumer{Name: "billing", Service: "shop", Queue: "/kafka/billing", KeyRule: "header:event_id"}
	testkit.Must(s.t, s.box.Register(ctx, c))

	db, err := queued.Open(ctx, s.db)
	testkit.Must(s.t, err)
	queue := queued.NewQueue(db, "kafka", "billing")
	retry := message.NewMessage("1", []byte(order))
	retry.Metadata = message.Metadata{wire.HeaderAttempt: "2", wire.HeaderLastError: "the bank answers 503", "token": "hunter2"}
	testkit.Must(s.t, queue.Put(ctx, time.Hour, queued.Row{Message: retry, Key: "placed-" + order, Lane: order}))
	_, err = queue.PutBehind(ctx, queued.Row{Message: message.NewMessage("2", nil), Key: "changed-" + order, Lane: order})
	testkit.Must(s.t, err)

	s.setTimer("pay-"+order, message.NewMessage("expire-"+order, []byte(order)))
}

func (s *shop) setTimer(name string, msgs ...*message.Message) {
	box, err := outbox.Open(s.t.Context(), s.db, outbox.Config{AllowLossOnCrash: true, Logger: silent.Logger})
	testkit.Must(s.t, err)
	testkit.Must(s.t, box.In(s.db).PublishAt(time.Now().Add(time.Hour), name, "orders.expired", msgs...))
}

// databaseTime reads the clock from which due times are computed.
func (s *shop) databaseTime() time.Time {
	s.t.Helper()
	now, err := s.box.Clock(s.t.Context())
	testkit.Must(s.t, err)

	return now
}

// dueTime parses a printed due time, such as "2027-01-03 17:00:00Z, in 59m58s".
func (r result) dueTime() (due time.Time, left time.Duration) {
	r.t.Helper()
	match := regexp.MustCompile(`Due:? +(\S+ \S+)Z, in (\w+)`).FindStringSubmatch(r.out)
	if match == nil {
		r.t.Fatalf("no due time in the future:\n%s", r.out)
	}

	due, err := time.Parse(time.DateTime, match[1])
	testkit.Must(r.t, err)
	left, err = time.ParseDuration(match[2])
	testkit.Must(r.t, err)

	return due, left
}

// wantBetween checks a time that was printed without its fraction of a second.
func wantBetween(t *testing.T, what string, got, earliest, latest time.Time) {
	t.Helper()
	if got.Before(earliest.Truncate(time.Second)) || got.After(latest) {
		t.Errorf("%s is %s, want %s to %s", what, got, earliest, latest)
	}
}

func TestAnOperatorRunsAnOrdersRetryAndCancelsItsTimer(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.call("timers", "list").wants(exitDone, "No timer was found")
		s.call("retries", "run", "1", "--why", "x").wants(exitFailed, "no such retry")
		beforeStoring := s.databaseTime()
		s.storeWaiting("4711")
		afterStoring := s.databaseTime()

		s.call("outbox", "list").wants(exitDone, "Scheduled for later: 1 timer", "sekali timers list")
		s.call("explain", "placed-4711").wants(exitDone, "Next: sekali retries show 1")
		s.call("explain", "expire-4711").wants(exitDone, "Next: sekali timers show 1")
		s.call("retries", "list", "--lane", "4711").wants(exitDone,
			"2 attempts failed. Last error: the bank answers 503", "Behind it: 1 later message", "Waits behind message 1")
		s.call("retries", "list", "--consumer", "biling").wants(exitFailed, "there are billing")
		s.call("retries", "list", "--after", "7").wants(exitUsage, "last page")

		shown := s.call("retries", "show", "1").wants(exitDone, "until its backoff ends", "billing")
		afterShowing := s.databaseTime()
		due, left := shown.dueTime()
		wantBetween(t, "the due time", due, beforeStoring.Add(time.Hour), afterStoring.Add(time.Hour))
		shownAt := due.Add(-left) // up to a second late, because the time left has lost its fraction, too
		wantBetween(t, "the due time minus the time left", shownAt, afterStoring, afterShowing.Add(time.Second))
		if strings.Contains(shown.out, "hunter2") {
			t.Errorf("it shows a secret:\n%s", shown.out)
		}
		s.call("retries", "show", "1", "--show-secrets").wants(exitDone, "hunter2")
		s.call("retries", "run", "1").wants(exitUsage, "--why")
		s.call("retries", "run", "2", "--why", "x").wants(exitFailed, "must not pass", "sekali retries show 1")
		s.call(shown.pasted("sekali retries run")...).wants(exitDone, "is due now")
		s.call("retries", "run", "1", "--why", "x", "--json").wants(exitDone, `"done":"nothing","was":"due"`)

		timer := s.call("timers", "list", "--name", "pay-4711", "--json").wants(exitDone).line()
		cancel := s.call("timers", "show", fmt.Sprint(timer["id"])).wants(exitDone).pasted("sekali timers cancel")
		declining := s.caller
		declining.asks = true
		declining.call(cancel...).wants(exitFailed, `This deletes timer 1 ("pay-4711"`, "nothing was done")
		s.call(cancel...).wants(exitDone, "is cancelled")
		s.call(cancel...).wants(exitFailed, "ada has cancelled it")
		s.call("timers", "list").wants(exitDone, "No timer was found")

		s.call("explain", "expire-4711").wants(exitDone, "timer cancel", "ada")
		s.call("actions").wants(exitDone, "retry run", "timer cancel")
	})
}

func TestRetriesAndTimersStayTextOnATerminal(t *testing.T) {
	t.Parallel()
	const order = "\x1b[2J\r'$(echo RAN)\u202e"
	s := newShop(t, places[0])
	s.storeWaiting(order)
	s.terminal = true
	s.asks = true
	s.answers = "y\n"

	for _, line := range []string{
		"retries list", "retries list --json", "retries show 1", "retries show 2", "retries show 1 --body", "timers list",
		"timers show 1", "timers show 1 --json", "retries run 1 --why x", "timers run 1 --why x", "timers cancel 1 --why x",
		"actions",
	} {
		if r := s.call(words(line)...).wants(exitDone); strings.ContainsAny(r.both, "\x1b\r\u202e") {
			t.Errorf("%s prints control characters: %q", line, r.both)
		}
	}

	s.storeWaiting("'$(echo RAN)")
	explain := s.call("retries", "run", "3", "--why", "x").wants(exitDone).pasted("sekali explain")
	if !slices.Contains(explain, "placed-'$(echo RAN)") {
		t.Errorf("the suggested command is %q", explain)
	}
}

func TestTimersOfSeveralDatabasesArePagedTogether(t *testing.T) {
	t.Parallel()
	stock := newShop(t, places[0])
	mail := newShop(t, places[0])
	stock.storeWaiting("1")
	mail.storeWaiting("2")
	c := caller{t: t, env: []string{
		"SEKALI_INBOX_STOCK=" + stock.dsn, "SEKALI_INBOX_MAIL=" + mail.dsn, "SEKALI_INBOX_TWIN=" + mail.dsn, "SEKALI_WHO=ada",
	}}

	first := c.call("timers", "list", "--limit", "1").wants(exitDone, "stock:1")
	_, next, _ := strings.Cut(strings.TrimSuffix(first.errText, ")\n"), "--after ")
	if rest := c.call("timers", "list", "--after", next, "--json").wants(exitDone).line(); rest["id"] != "mail:1" {
		t.Errorf("the next page has %v", rest)
	}

	c.call("explain", "placed-2").wants(exitDone, "sekali retries show mail:1")
	c.call("timers", "show", "1", "--in", "mail").wants(exitDone, "sekali --in mail timers cancel 1")
	c.call("timers", "cancel", "1", "--why", "x").wants(exitUsage, "several databases", "mail:1")
	c.call("timers", "cancel", "twin:1", "--why", "x").wants(exitDone, "mail:1 is cancelled")

	c.env = append(c.env, "SEKALI_INBOX_GONE=postgres://"+testkit.ClosedAddress(t)+"/gone")
	c.call("timers", "list").wants(exitFailed, "stock:1", "gone is unreachable", "incomplete")
}

func TestTheListOfRetriesNamesRabbitMQsQueues(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.call("retries", "list").wants(exitDone, "No stored retry", "RabbitMQ's retry queues cannot be listed")
}

func TestAServiceWithoutAnInboxHasTimersButNoAuditLog(t *testing.T) {
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		s := &shop{t: t, place: p, dsn: p.dsn(t)}
		s.caller = caller{t: t, env: []string{"SEKALI_DB=" + s.dsn, "SEKALI_WHO=ada"}}
		caller{t: t, env: []string{"SEKALI_INBOX=" + s.dsn}}.create("outbox")
		s.connect()
		s.setTimer("pay", message.NewMessage("1", nil))

		s.call("retries", "list").wants(exitDone, "No stored retry")
		s.call("timers", "cancel", "1", "--why", "x").wants(exitDone, "is cancelled", "not recorded")
	})
}
