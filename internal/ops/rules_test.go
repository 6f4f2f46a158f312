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
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var note = inbox.Note{Who: "ada", Why: "test"}

// shop is a system with the consumer "stock". Its inbox and its dead letters are in two databases.
type shop struct {
	*system.System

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

	sys := system.New(letters, time.Minute)
	sys.AddDatabase(system.Stores{Name: "shop", Inbox: box})
	return &shop{System: sys, t: t, box: box, inboxDB: db}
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
		"new":     {"1", " --why ...", ""},
		"done":    {"1", "its work is done", ""},
		"changed": {"2", "--as-new", "as-new"},
	}
	for key, w := range want {
		s.die(key, w.body)
	}

	all, err := letters.List(t.Context(), s.System, dlq.Filter{})
	if err != nil || len(all) != len(want) {
		t.Fatal(all, err)
	}
	for _, j := range all {
		next := letters.Next(t.Context(), s.System, j.Letter, j.Judgement)
		has(t, next, want[j.Key].next)
		if j.Key == "new" && next.String() != fmt.Sprintf("sekali dlq redrive %d --why ...", j.ID) {
			t.Errorf("got %v, want only the command", next)
		}
		if offer, exception := letters.Offer(j); offer == "" || exception != want[j.Key].exception {
			t.Errorf("%s: offers %q with the exception %q: %s", j.Key, offer, exception, j.Why)
		}
	}
}

func TestAnUnreachableInboxIsAProblemAndRefusesARedrive(t *testing.T) {
	s := newShop(t)
	s.die("a", "1")
	redrive := dlq.RedriveConfig{Filter: dlq.Filter{Queue: "stock"}}
	before, err := letters.Check(t.Context(), s.Reachable(t.Context()), redrive)
	must(t, errors.Join(err, before.Refusal()))

	must(t, s.inboxDB.Close())
	rest := s.Reachable(t.Context())
	problems := health.Read(t.Context(), rest, nil).Problems()
	has(t, problems, "inbox shop is unreachable")
	has(t, problems, "stock: 1 dead letter")

	after, err := letters.Check(t.Context(), rest, redrive)
	must(t, err)
	has(t, after.Refusal(), "nothing was sent: inbox shop is unreachable")
}

func TestEraseTakesWhatAKeyCausedAndKeepsWhatOnlySharesIt(t *testing.T) {
	s := newShop(t)
	s.process("order-1", "1")
	s.die("order-1", "2")
	s.die("mail-1", "3", wire.HeaderCauseConsumer, "stock", wire.HeaderCauseKey, "order-1")
	s.die("other", "4", wire.HeaderCorrelation, "order-1")

	plan, err := trace.PlanErase(t.Context(), s.System, "order-1")
	must(t, err)
	has(t, fmt.Sprint(plan.Letters, plan.Kept, plan.Caused, plan.Processed), "2 1 [mail-1] [stock]")

	done, err := trace.Erase(t.Context(), s.System, plan, note)
	must(t, errors.Join(err, done.Unreached()))
	left, err := letters.List(t.Context(), s.System, dlq.Filter{})
	if err != nil || done.Letters != 2 || len(left) != 1 || left[0].Key != "other" {
		t.Errorf("erased %d, left %v, %v", done.Letters, left, err)
	}
}

func TestOnlyWhatNeedsAnOperatorIsAProblem(t *testing.T) {
	queue := func(state dlq.ConsumerState, depth dlq.Depth) health.Health {
		return health.Health{Queues: []queues.Queue{{Name: "q", Status: dlq.Status{Consumer: "c", State: state, Broker: &depth}}}}
	}
	outbox := func(o health.OutboxHealth) health.Health { return health.Health{Outboxes: []health.OutboxHealth{o}} }

	for name, c := range map[string]struct {
		health health.Health
		want   string
	}{
		"running":          {queue(dlq.Runs, dlq.Depth{Waiting: 9, Retrying: 9}), "[]"},
		"paused":           {queue(dlq.PausedByOperator, dlq.Depth{}), "the consumer is paused"},
		"retired":          {queue(dlq.PausedByOperator, dlq.Depth{Missing: true}), "[]"},
		"retired, retries": {queue(dlq.PausedByOperator, dlq.Depth{Missing: true, Retrying: 1}), "the consumer is paused"},
		"busy relay":       {outbox(health.OutboxHealth{Waiting: 1, Relay: "r", Oldest: time.Now()}), "[]"},
		"stuck relay":      {outbox(health.OutboxHealth{Waiting: 1, Relay: "r", Oldest: time.Now().Add(-time.Hour)}), "relay's log"},
		"no relay":         {outbox(health.OutboxHealth{Waiting: 1, Oldest: time.Now()}), "no relay runs"},
		"withheld":         {outbox(health.OutboxHealth{Aside: 2, Withheld: 2}), "a recovery withholds 2 repeated events"},
		"parked":           {outbox(health.OutboxHealth{Aside: 2, Parked: 2}), "no queue has taken 2 messages"},
		"refused":          {outbox(health.OutboxHealth{Aside: 2}), "the broker refused 2 messages"},
		"uncertain":        {health.Health{Uncertain: []ledgers.UncertainCalls{{Consumer: "c", Count: 1}}}, "c: 1 uncertain call"},
	} {
		t.Run(name, func(t *testing.T) { has(t, c.health.Problems(), c.want) })
	}
}

func TestOneWrongResolutionRefusesAll(t *testing.T) {
	good := ledgers.Resolution{Call: calls.Call{ID: 1, State: "uncertain"}, Made: true}
	must(t, ledgers.CheckResolutions([]ledgers.Resolution{good}))

	has(t, ledgers.CheckResolutions([]ledgers.Resolution{good, {Call: calls.Call{ID: 2, State: "done"}}}), "call 2 is not uncertain")
	good.Metadata = map[string]string{"type": "paid"}
	has(t, ledgers.CheckResolutions([]ledgers.Resolution{good}), "cannot have headers")
}
