package ops

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var note = inbox.Note{Who: "ada", Why: "test"}

// shop is a system with the consumer "stock". Its inbox and its dead letters are in two databases.
type shop struct {
	*System

	t       *testing.T
	box     *inbox.Inbox
	inboxDB *sql.DB
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newShop(t *testing.T) *shop {
	t.Helper()
	t.Parallel()
	db, box, err := testinbox.Databases["sqlite"](t)
	must(t, err)
	must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock", Queue: "stock", KeyRule: inbox.DefaultKey.String()}))

	lettersDB, _, err := testinbox.Databases["sqlite"](t)
	must(t, errors.Join(err, dlq.Migrate(t.Context(), lettersDB)))
	letters, err := dlq.Open(t.Context(), lettersDB, dlq.Config{
		Inboxes: map[string]*inbox.Inbox{"shop": box}, Logger: slog.New(slog.DiscardHandler),
	})
	must(t, err)

	system := New(letters, time.Minute)
	system.AddDatabase(Stores{Name: "shop", Inbox: box})
	return &shop{System: system, t: t, box: box, inboxDB: db}
}

// process commits the claim of a message.
func (s *shop) process(key, body string) {
	claim := inbox.Claim{Consumer: "stock", Key: key, Fingerprint: inbox.Fingerprint([]byte(body))}
	_, err := s.box.Do(s.t.Context(), claim, func(ctx context.Context) error {
		inbox.NoWrites(ctx)
		return nil
	})
	must(s.t, err)
}

// die stores a dead letter. headers are names and values.
func (s *shop) die(key, body string, headers ...string) {
	msg := message.NewMessage(key, []byte(body))
	msg.Metadata.Set("event_id", key)
	for i := 0; i < len(headers); i += 2 {
		msg.Metadata.Set(headers[i], headers[i+1])
	}
	wire.Facts{
		Attempts: 1, Queue: "stock", Consumer: "stock", Key: key, Fingerprint: inbox.Fingerprint(msg.Payload),
		Reason: errors.New("broken"), ClaimedAt: time.Now(),
	}.Write(msg.Metadata)
	must(s.t, s.Letters.Collector(dlq.CollectorConfig{})(msg))
}

func has(t *testing.T, got any, want string) {
	t.Helper()
	if text := fmt.Sprint(got); !strings.Contains(text, want) {
		t.Errorf("got %s, want %q in it", text, want)
	}
}

func TestAdviceFollowsTheVerdict(t *testing.T) {
	s := newShop(t)
	s.process("done", "1")
	s.process("changed", "1")
	want := map[string]struct{ body, next, exception string }{
		"new":     {"1", "sends it", ""},
		"done":    {"1", "its work is done", ""},
		"changed": {"2", "--as-new", "as-new"},
	}
	for key, w := range want {
		s.die(key, w.body)
	}

	all, err := s.List(t.Context(), dlq.Filter{})
	if err != nil || len(all) != len(want) {
		t.Fatal(all, err)
	}
	for _, j := range all {
		has(t, s.Next(t.Context(), j.Letter, j.Judgement), want[j.Key].next)
		if offer, exception := Offer(j); offer == "" || exception != want[j.Key].exception {
			t.Errorf("%s: offers %q with the exception %q: %s", j.Key, offer, exception, j.Why)
		}
	}
}

func TestAnUnreachableInboxIsAProblemAndRefusesARedrive(t *testing.T) {
	s := newShop(t)
	s.die("a", "1")
	redrive := dlq.RedriveConfig{Filter: dlq.Filter{Queue: "stock"}}
	before, err := s.Reachable(t.Context()).Preflight(t.Context(), redrive)
	must(t, errors.Join(err, before.Refusal()))

	must(t, s.inboxDB.Close())
	rest := s.Reachable(t.Context())
	problems := rest.Health(t.Context(), nil).Problems()
	has(t, problems, "inbox shop is unreachable")
	has(t, problems, "stock: 1 dead letter")

	after, err := rest.Preflight(t.Context(), redrive)
	must(t, err)
	has(t, after.Refusal(), "nothing was sent: inbox shop is unreachable")
}

func TestEraseTakesWhatAKeyCausedAndKeepsWhatOnlySharesIt(t *testing.T) {
	s := newShop(t)
	s.process("order-1", "1")
	s.die("order-1", "2")
	s.die("mail-1", "3", wire.HeaderCauseConsumer, "stock", wire.HeaderCauseKey, "order-1")
	s.die("other", "4", wire.HeaderCorrelation, "order-1")

	plan, err := s.PlanErase(t.Context(), "order-1")
	must(t, err)
	has(t, fmt.Sprint(plan.Letters, plan.Kept, plan.Caused, plan.Processed), "2 1 [mail-1] [stock]")

	done, err := s.Erase(t.Context(), plan, note)
	must(t, errors.Join(err, done.Unreached()))
	left, err := s.List(t.Context(), dlq.Filter{})
	if err != nil || done.Letters != 2 || len(left) != 1 || left[0].Key != "other" {
		t.Errorf("erased %d, left %v, %v", done.Letters, left, err)
	}
}

func TestAQueueRefusesOrDelaysARedrive(t *testing.T) {
	attended, paused := &dlq.Depth{Consumers: 1}, dlq.Status{Consumer: "stock", State: dlq.PausedByOperator}
	for name, c := range map[string]struct {
		target           Target
		ramp             bool
		faults, warnings int
	}{
		"ready":               {Target{Depth: attended}, true, 0, 0},
		"missing":             {Target{Depth: &dlq.Depth{Missing: true}}, false, 1, 0},
		"a dead letter queue": {Target{Depth: attended, itself: true}, false, 1, 0},
		"no consumer":         {Target{Depth: &dlq.Depth{}}, false, 0, 1},
		"no consumer, ramp":   {Target{Depth: &dlq.Depth{}}, true, 1, 0},
		"paused":              {Target{Depth: attended, status: paused}, false, 0, 1},
		"paused, ramp":        {Target{Depth: attended, status: paused}, true, 1, 0},
	} {
		var p Preflight
		if p.check(c.target, c.ramp); len(p.Faults) != c.faults || len(p.Warnings) != c.warnings {
			t.Errorf("%s: faults %q, warnings %q", name, p.Faults, p.Warnings)
		}
	}
}

func TestOnlyWhatNeedsAnOperatorIsAProblem(t *testing.T) {
	queue := func(state dlq.ConsumerState, depth dlq.Depth) Health {
		return Health{Queues: []Queue{{Name: "q", Status: dlq.Status{Consumer: "c", State: state, Broker: &depth}}}}
	}
	outbox := func(o OutboxHealth) Health { return Health{Outboxes: []OutboxHealth{o}} }

	for name, c := range map[string]struct {
		health Health
		want   string
	}{
		"running":          {queue(dlq.Runs, dlq.Depth{Waiting: 9, Retrying: 9}), "[]"},
		"paused":           {queue(dlq.PausedByOperator, dlq.Depth{}), "the consumer is paused"},
		"retired":          {queue(dlq.PausedByOperator, dlq.Depth{Missing: true}), "[]"},
		"retired, retries": {queue(dlq.PausedByOperator, dlq.Depth{Missing: true, Retrying: 1}), "the consumer is paused"},
		"busy relay":       {outbox(OutboxHealth{Waiting: 1, Relay: "r", Oldest: time.Now()}), "[]"},
		"stuck relay":      {outbox(OutboxHealth{Waiting: 1, Relay: "r", Oldest: time.Now().Add(-time.Hour)}), "relay's log"},
		"no relay":         {outbox(OutboxHealth{Waiting: 1, Oldest: time.Now()}), "no relay runs"},
		"refused":          {outbox(OutboxHealth{Aside: 2}), "the broker refused 2 messages"},
		"uncertain":        {Health{Uncertain: []UncertainCalls{{Consumer: "c", Count: 1}}}, "c: 1 uncertain call"},
	} {
		t.Run(name, func(t *testing.T) { has(t, c.health.Problems(), c.want) })
	}
}

func TestOneWrongResolutionRefusesAll(t *testing.T) {
	good := Resolution{Call: calls.Call{ID: 1, State: "uncertain"}, Made: true}
	must(t, CheckResolutions([]Resolution{good}))

	has(t, CheckResolutions([]Resolution{good, {Call: calls.Call{ID: 2, State: "done"}}}), "call 2 is not uncertain")
	good.Metadata = map[string]string{"type": "paid"}
	has(t, CheckResolutions([]Resolution{good}), "cannot have headers")
}
