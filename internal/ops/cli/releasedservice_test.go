package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"regexp"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/cli/calls"
	"github.com/sekali-mq/sekali/internal/ops/cli/dlq"
	"github.com/sekali-mq/sekali/internal/ops/cli/explain"
	"github.com/sekali-mq/sekali/internal/ops/cli/inbox"
	"github.com/sekali-mq/sekali/internal/ops/cli/offsets"
	"github.com/sekali-mq/sekali/internal/ops/cli/outbox"
	"github.com/sekali-mq/sekali/internal/ops/cli/schemas"
	"github.com/sekali-mq/sekali/internal/ops/cli/status"
	cliviews "github.com/sekali-mq/sekali/internal/ops/cli/views"
	cliwaiting "github.com/sekali-mq/sekali/internal/ops/cli/waiting"
	"github.com/sekali-mq/sekali/internal/ops/gaps"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/restore/procedure"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit/pinned"
)

func TestReleasedOutputOfOrderCommands(t *testing.T) {
	t.Parallel()

	s := newTranscript(t)
	s.stopService()
	s.run("order list # no tables", "order skip orders.stock lost 2 --why x --yes # no tables")

	o := s.ordered()
	o.send("lost", 1, 3)
	o.send("old", 8)
	o.send("broken", 2, 1)
	o.must(o.channel.PublishWithContext(t.Context(), "", orderedConsumer, true, false, amqp.Publishing{
		Headers: amqp.Table{
			"event_id": "child", "sekali_group": "family", "sekali_number": 2,
			wire.HeaderCauseConsumer: "checkout", wire.HeaderCauseKey: "cart",
		},
	}))
	o.applied("lost", 1)
	o.holds(4, 4)
	o.dies("broken/1")
	o.halt()
	s.until("both services are absent", func() bool { return strings.Count(s.call("status", "--json").out, `"absent"`) == 2 })

	s.run(
		"order list", "order list --consumer missing", "order list --limit 0", "status",
		"explain lost", "explain cart", "explain broken/1",
		"order skip orders.changes lost 2", "order skip orders.changes lost two --why x",
		"order skip orders.changes lost 3 --why x --yes", "order skip orders.changes broken 1 --why x --yes",
		"order skip orders.changes lost 2 --why x --yes",
		"order start orders.changes old 9 --why x --yes", "order start orders.changes old 8 --why x --yes",
		"dlq discard --key broken/1 --why x --yes", "erase cart --why x --yes", "actions",
	)

	s.facts.Check(t, "testdata/released/order.txt")
}

func TestReleasedOutputOfMigrate(t *testing.T) {
	t.Parallel()

	s := &transcript{desk: &desk{shop: newShop(t, places[0])}, facts: pinned.Facts{}}
	s.run(
		"migrate", "migrate missing", "migrate --apply --print", "migrate --from 2",
		"migrate --print", "migrate --print --from 2", "migrate --apply", "migrate # applied",
		"migrate --print --dialect postgres", "migrate --print --dialect oracle",
	)

	s.facts.Check(t, "testdata/released/migrate.txt")
}

// The routes of App.Handler, and those of the console that need an outbox, calls or ordering.
func TestReleasedRoutesOfAService(t *testing.T) {
	t.Parallel()

	s := newTranscript(t)
	s.collectedByHand(2)
	s.create("outbox")
	s.write("nowhere", "retried")
	s.write("nowhere", "discarded")
	relay := s.spawn("outbox", "relay", "--unroutable-wait", "0")
	s.until("the broker refused them", func() bool { return len(s.aside()) == 2 })
	relay.interrupt()
	s.exec("UPDATE sekali_outbox_aside SET parked_for = 0") // or the service's relay would send them
	s.vars = s.aside()
	s.vars["KEY"] = fmt.Sprint(s.call("dlq", "list", "--limit", "1", "--json").wants(exitDone).line()["key"]) // of letter 2

	o := s.ordered()
	o.send("old", 8)
	o.holds(1, 1)
	s.exec(`INSERT INTO sekali_calls
		(consumer, message_key, fingerprint, call_key, requests, until_at, searchable, ahead, state)
		VALUES ('orders.stock', 'order-1', '1', 'k', 1, 1000, FALSE, 0, 'uncertain')`)

	mux := http.NewServeMux()
	mux.Handle("/sekali/", o.app.Handler(console.For(o.app, func(*http.Request) (string, error) { return "ada", nil })))
	mux.Handle("/stranger/", o.app.Handler(console.For(o.app, func(*http.Request) (string, error) { return "", http.ErrNoCookie })))
	mux.Handle("/probe/", o.app.Handler(nil))
	server := httptest.NewServer(mux)
	defer server.Close()
	v := &consoleVisit{transcript: s, client: server.Client(), base: server.URL}
	v.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

	s.until("the service is ready", func() bool { return o.app.Ready() == nil })
	for _, line := range []string{"GET /probe/ready", "GET /probe/", "GET /stranger/ready", "GET /stranger/"} {
		v.request(line)
	}

	v.shows("GET /sekali/", `action="release"`)
	v.shows("GET /sekali/queue?name=orders.stock", `name="died-in"`)
	v.shows("GET /sekali/outbox", "discarded")
	form := regexp.MustCompile(`name="seen-1" value="([^"]*)"`).FindStringSubmatch(v.request("GET /sekali/calls"))
	if form == nil {
		t.Fatal("GET /sekali/calls has no form with the version of the call")
	}
	s.vars["SEEN"] = url.QueryEscape(form[1])

	for _, filter := range []string{
		"text=$KEY", "header=event_id=$KEY", "pick=2", "after=2", "queue=other", "kind=other", "state=parked",
		"since=2100-01-01T00:00:00Z", "until=2000-01-01T00:00:00Z",
	} {
		line := "GET /sekali/letters?" + filter
		page := v.request(line)
		v.facts.Addf(line, "letters=%t,%t", strings.Contains(page, `letter?id=1"`), strings.Contains(page, `letter?id=2"`))
	}

	for _, line := range []string{
		"GET /sekali/letters", "GET /sekali/letters?state=wrong",
		"POST /sekali/set pick=2&do=park&why=x", "POST /sekali/set pick=2&do=reopen&why=x",
		"POST /sekali/release database=shop&consumer=orders.changes&group=old&number=8",
		"POST /sekali/release database=shop&consumer=orders.changes&group=old&number=8&why=x",
		"POST /sekali/refused database=shop&pick=$discarded&do=discard",
		"POST /sekali/refused database=shop&pick=$discarded&do=discard&why=x",
		"POST /sekali/refused database=shop&pick=$retried&do=retry&why=x",
		"POST /sekali/resolve database=shop&pick=1&seen-1=stale&outcome=not-made&why=x",
		"POST /sekali/resolve database=shop&pick=1&seen-1=$SEEN&outcome=answered&answer={}&headers=a=b&why=x",
	} {
		v.request(line)
	}
	o.applied("old", 8)

	o.halt()
	v.request("GET /probe/ready?stopped")

	v.facts.Check(t, "testdata/released/service.txt")
}

// Only the CLI prints these types. This covers the fields that appear only in rare states.
func TestReleasedJSONOfInternalTypes(t *testing.T) {
	t.Parallel()

	facts := pinned.Facts{}
	for name, value := range map[string]any{
		"calls list": ledgers.DescribedCall{}, "erase": trace.Erased{}, "migrate": schemas.Report{}, "order list": groups.Gap{},
		"explain": explain.Explained{}, "explain .step": trace.Step{}, "explain .step.facts[]": trace.Fact{},
		"status, calls": ledgers.UncertainCalls{}, "status, order": health.WaitingGroups{}, "status, outbox": health.OutboxHealth{},
		"status, queue": status.QueueOut{}, "status, problem": problem.Problem{}, "status, recovery": health.Recovering{},
		"status, instance": queues.Instance{}, "status .per_minute": queues.Rate{}, "status .retries": queues.Retries{},
		"status .failing": queues.Failing{}, "status .last_error": history.Failure{}, "status .stalls[]": history.Stall{},
		"status .setbacks[]": history.Setback{}, "status .tables[]": queues.Share{},
		"status --watch": status.RoundOut{}, "status --watch .caveats[]": health.Caveat{}, "explain .sent": trace.SentMessage{},
		"reconcile": reconcile.Compared{}, "reconcile, missing": reconcile.MissingMessage{}, "reconcile, producer": reconcile.Producer{},
		"replay": replay.ReplayedTo{}, "recover": procedure.Line{},
		"order advance": groups.Advanced{}, "order advance .readers[]": groups.Reader{},
		"order advance .unmapped[]": groups.Unmapped{},
		"order release":             gaps.ReleasedGroups{}, "order release .left[]": gaps.LeftGroups{},
		"offsets": cliviews.PartitionOut{}, "status, endpoint": status.EndpointOut{}, "status, notice": health.Notice{},
		"status, restarts": health.Restarts{}, "status, unread topic": health.UnreadTopic{},
		"status, silent instance": health.SilentInstance{},
		"status .notices[]":       history.Notice{}, "status, blocked group": queued.Blocked{},
		"status .hand_back": queues.HandBack{}, "status, retired": health.RetiredConsumer{},
		"offsets set": offsets.MoveOut{}, "offsets hand-back": offsets.HandBackOut{},
		"retries list": cliviews.RetryOut{}, "timers list": cliwaiting.TimerOut{}, "timers cancel": cliwaiting.ChangedOut{},
		"environment .waiting": environment.Waiting{}, "explain .partial": trace.PartialSearch{}, "explain .group": trace.Group{},
		"status .left": health.Left{}, "status .timers": outboxlink.Timers{},
		"dlq list": dlq.ListOut{}, "dlq show": dlq.ShowOut{}, "dlq show .message": dlq.MessageOut{}, "dlq show .message.headers": dlq.HeaderOut{},
		"dlq kinds": system.Kind{}, "dlq runs": system.Run{}, "actions": system.Action{},
		"calls show": calls.CallOut{}, "outbox list": outbox.AsideOut{},
		"inbox show": inbox.ConsumerOut{}, "inbox rename": inbox.ClaimsGivenOut{}, "explain .claim": cliviews.ClaimOut{},
	} {
		for _, field := range reflect.VisibleFields(reflect.TypeOf(value)) {
			if tag, _, _ := strings.Cut(field.Tag.Get("json"), ","); tag != "" && tag != "-" {
				facts.Addf(name, "%s", tag)
			}
		}
	}

	for _, kind := range []problem.Kind{ // alerts select them as the label "kind"
		problem.KindFailing, problem.KindStalled, problem.KindBacklog, problem.KindDeadLetters, problem.KindUnstorable, problem.KindUncounted,
		problem.KindOutboxStuck, problem.KindOutboxRefused, problem.KindUncertain, problem.KindOrderGap, problem.KindRecovering,
		problem.KindMissing, problem.KindUnreachable, problem.KindBehind, problem.KindRestarting, problem.KindUnread,
		problem.KindAbsent, problem.KindSilent, problem.KindPaused, problem.KindStopped,
		problem.KindRefusedWrites, problem.KindJobFailing, problem.KindMayLose, problem.KindSilentInstance,
	} {
		facts.Addf("status, kinds of problems", "%s", kind)
	}

	for _, part := range []history.Part{ // instances store them, and alerts select the jobs as the label "part"
		history.Handlers, history.Subscription, history.Broker, history.Relay, history.Writes, history.Exit, history.Database,
		history.Purge, history.SentPurge, history.HistoryPurge, history.Collector, history.Redrives, history.Outbox,
		history.HeldMessages, history.LaneRepair, history.HeldLanes, history.Receipts, history.FailoverCheck, history.CrashMarks,
	} {
		facts.Addf("status, parts of an instance", "%s", part)
	}

	for _, state := range []waiting.State{waiting.Scheduled, waiting.Due, waiting.Running, waiting.Behind, waiting.Recovering} {
		facts.Addf("retries list, states", "%s", state)
	}

	facts.Check(t, "testdata/released/fields.txt")
}
