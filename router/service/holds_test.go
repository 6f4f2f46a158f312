package service_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/mill"
	"github.com/sekali-mq/sekali/router/service"
)

var byAda = dlq.Note{Who: "ada", Why: "test"}

// projection appends each body to the row of its lane, which is the first letter of the message's UUID. A body that ends
// with "!" fails permanently.
type projection struct {
	*application

	stop func()
	// bad replaces the error of a bad body, unless it is nil.
	bad atomic.Pointer[error]
}

func firstLetter(msg *message.Message) string { return msg.UUID[:1] }

func newProjection(t *testing.T, db inbox.Database, o service.Options) *projection {
	t.Helper()
	c := service.Config{Lane: firstLetter, Handlers: map[string]service.HandlerConfig{"project": {Options: o}}}

	return newProjectionOn(t, db, c)
}

func newProjectionOn(t *testing.T, db inbox.Database, c service.Config) *projection {
	t.Helper()
	p := &projection{application: newApplication(t, db, c)}
	p.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
	p.router.AddConsumerHandler("project", "changes", p.pubSub, p.apply)
	testkit.Exec(t, db.Pool, "CREATE TABLE IF NOT EXISTS applied (lane char(1), place integer, body text)")

	return p
}

func startProjection(t *testing.T, db inbox.Database, o service.Options) *projection {
	t.Helper()
	p := newProjection(t, db, o)
	p.stop = start(t, p.App)

	return p
}

func (p *projection) apply(msg *message.Message) error {
	if strings.HasSuffix(string(msg.Payload), "!") {
		replaced := p.bad.Load()
		if replaced == nil {
			return service.Permanent(errors.New("the value is too long"))
		}
		if *replaced != nil {
			return *replaced
		}
	}

	_, err := txn.From(msg.Context()).Exec(msg.Context(), fmt.Sprintf(
		"INSERT INTO applied SELECT '%s', count(*), '%s' FROM applied", firstLetter(msg), msg.Payload))

	return err
}

func (p *projection) treatBadAs(err error) { p.bad.Store(&err) }

// change returns when the messages have run, or are stored.
func (p *projection) change(ids ...string) { p.send("changes", ids...) }

func (p *projection) applied(lane string) string {
	rows, err := p.pool.Query("SELECT body FROM applied WHERE lane = '" + lane + "' ORDER BY place")
	testkit.Must(p.t, err)
	defer rows.Close()

	var bodies []string
	for rows.Next() {
		var body string
		testkit.Must(p.t, rows.Scan(&body))
		bodies = append(bodies, body)
	}
	testkit.Must(p.t, rows.Err())

	return strings.Join(bodies, " ")
}

// await waits for the last of the wanted bodies, and compares them with their lane.
func (p *projection) await(want string) {
	p.t.Helper()
	lane := want[:1]
	last := want[strings.LastIndex(want, " ")+1:]
	until(p.t, last+" is applied", func() bool { return strings.Contains(p.applied(lane), last) })

	if got := p.applied(lane); got != want {
		p.t.Fatalf("lane %s has %q, want %q", lane, got, want)
	}
}

// wantHeld opens the lane z, which proves that the service has looked at its holds.
func (p *projection) wantHeld(lane, want string) {
	p.t.Helper()
	round := count(p.t, p.pool, "applied WHERE lane = 'z'")
	bad := fmt.Sprintf("z%d!", round)
	p.change(bad, fmt.Sprint("z", round))
	p.discard(bad)
	until(p.t, "lane z is open", func() bool { return count(p.t, p.pool, "applied WHERE lane = 'z'") > round })

	holds := count(p.t, p.pool, "sekali_queued WHERE held_for IS NOT NULL AND lane_name = '"+lane+"'")
	if got := p.applied(lane); got != want || holds != 1 {
		p.t.Fatalf("lane %s has %q and %d holds, want %q and 1", lane, got, holds, want)
	}
}

func (p *projection) discard(key string) {
	p.t.Helper()
	until(p.t, key+" is a letter, and is discarded", func() bool {
		n, err := p.Letters().Discard(p.t.Context(), dlq.Filter{Key: key}, byAda)
		testkit.Must(p.t, err)
		return n > 0
	})
}

func (p *projection) redrive(key string) {
	p.t.Helper()
	if run := p.redriveAll(dlq.Filter{Key: key}); run.Sent != 1 {
		p.t.Fatalf("the redrive of %s has sent %d letters", key, run.Sent)
	}
}

func (p *projection) redriveAll(f dlq.Filter) dlq.Run {
	p.t.Helper()
	return p.redriveWith(dlq.RedriveConfig{Filter: f})
}

func (p *projection) redriveWith(c dlq.RedriveConfig) dlq.Run {
	p.t.Helper()
	transport := mill.NewBroker(mill.NewHost(nil, slog.New(slog.DiscardHandler)), nil)
	b, err := sqlqueue.Open(p.t.Context(), p.pool, transport, sqlqueue.Config{})
	testkit.Must(p.t, err)

	run, err := p.Letters().Redrive(p.t.Context(), b.ToQueues(), c)
	testkit.Must(p.t, err)

	return run
}

func TestAHeldLaneWaitsUntilItsLetterIsDone(t *testing.T) {
	t.Parallel()
	for name, open := range testkit.SampleMap(t, untunedStores) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			p := startProjection(t, open(t), service.Options{})
			p.change("a1", "a2!", "a2!", "a3", "b1!", "b2", "b1!", "b3!", "b4", "c1!", "c2", "d1", "d2")
			p.await("d1 d2")

			p.redrive("a2!")
			until(t, "the redrive has failed", func() bool { return count(t, p.pool, "sekali_dead_letters WHERE seen = 2") == 1 })
			_, err := p.Letters().Park(ctx, dlq.Filter{Key: "b1!"}, byAda)
			testkit.Must(t, err)
			p.wantHeld("a", "a1")
			p.wantHeld("b", "")

			_, err = p.Letters().Edit(ctx, dlq.Filter{Key: "a2!"}, dlq.Edit{Body: []byte("a2")}, byAda)
			testkit.Must(t, err)
			p.redrive("a2!")
			p.discard("b1!")
			_, err = private.Of(p.Letters()).Erase(ctx, "c1!", byAda)
			testkit.Must(t, err)

			p.await("a1 a2 a3")
			p.await("c2")
			p.discard("b3!") // the copy of b1! has not held the lane again
			p.await("b2 b4")

			p.change("a2!", "a4") // a late copy of the edited letter conflicts with its claim
			p.await("a1 a2 a3 a4")
			until(t, "the table is empty", func() bool { return count(t, p.pool, "sekali_queued") == 0 })
		})
	}
}

func TestAHeldLaneWaitsWhileTheRedriveIsRetried(t *testing.T) {
	t.Parallel()
	p := startProjection(t, sqlite(t), service.Options{})
	p.change("a1!", "a2")

	p.treatBadAs(service.RetryAfter(errors.New("the warehouse opens later"), service.Day))
	p.redrive("a1!")
	until(t, "the redrive waits for its retry", func() bool {
		return count(t, p.pool, "sekali_queued WHERE metadata LIKE '%warehouse%'") == 1
	})
	p.bad.Store(nil)
	p.wantHeld("a", "")

	p.treatBadAs(service.Skip)
	testkit.Exec(t, p.pool, "UPDATE sekali_queued SET due_at = created_at, "+
		"metadata = replace(metadata, 'sekali-not-before', 'was-not-before') WHERE metadata LIKE '%warehouse%'")
	p.await("a2")
}

func TestAHoldFollowsALetterThatIsMergedIntoItsCopy(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	ctx := t.Context()
	p := startProjection(t, db, service.Options{})
	p.change("a1!")
	p.discard("a1!")
	until(t, "the lane is open", func() bool { return count(t, p.pool, "sekali_queued") == 0 })
	p.change("a1!", "a2")
	p.stop()

	older := dlq.Filter{IDs: []int64{1}}
	newer := dlq.Filter{IDs: []int64{2}}
	_, parkErr := p.Letters().Park(ctx, newer, byAda)
	_, olderErr := p.Letters().Reopen(ctx, older, byAda)
	_, newerErr := p.Letters().Reopen(ctx, newer, byAda)
	testkit.Must(t, errors.Join(parkErr, olderErr, newerErr))
	if n := count(t, p.pool, "sekali_dead_letters WHERE id = 2 AND merged_into = 1"); n != 1 {
		t.Fatal("the newer letter was not merged into the older letter")
	}

	p = startProjection(t, db, service.Options{})
	p.wantHeld("a", "")
	p.treatBadAs(nil)
	p.redrive("a1!")
	p.await("a1! a2")
}

// A crash after the hold was stored leaves the failed message at the front of its lane, too, where it runs once more.
func TestACopyThatFailsAfterAnEditHoldsTheLaneUntilARedriveResolvesIt(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	p := startProjection(t, sqlite(t), service.Options{})
	p.change("a1!", "a1!", "a2")
	_, err := p.Letters().Edit(ctx, dlq.Filter{Key: "a1!"}, dlq.Edit{Body: []byte("a1")}, byAda)
	testkit.Must(t, err)

	testkit.Exec(t, p.pool, "UPDATE sekali_queued SET behind = 0, due_at = created_at "+
		"WHERE id = (SELECT min(id) FROM sekali_queued WHERE behind = 1)")
	until(t, "the copy holds the lane", func() bool { return count(t, p.pool, "sekali_queued WHERE held_for = 2") == 1 })

	if run := p.redriveAll(dlq.Filter{IDs: []int64{1}}); run.Sent != 1 {
		t.Fatalf("the edited letter was not sent: %+v", run)
	}
	until(t, "the edited letter's hold has ended", func() bool { return count(t, p.pool, "sekali_queued WHERE held_for = 1") == 0 })
	p.wantHeld("a", "a1")

	if run := p.redriveAll(dlq.Filter{IDs: []int64{2}}); run.Sent != 0 || run.Resolved != 1 {
		t.Fatalf("the copy was not resolved: %+v", run)
	}
	p.await("a1 a2")
}

func TestAMessageWithTheKeyOfADiscardedLetterIsNoCopy(t *testing.T) {
	t.Parallel()
	p := startProjection(t, sqlite(t), service.Options{})
	p.change("a1!")
	testkit.Must(t, p.pubSub.Publish("changes", message.NewMessage("a1!", []byte("a1"))))

	p.discard("a1!")
	p.await("a1")
}

func TestPassDeadLettersOpensEveryLane(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	p := startProjection(t, db, service.Options{})
	p.change("a1!", "a2", "a3", "b1!")
	p.stop()

	p = startProjection(t, db, service.Options{PassDeadLetters: true})
	p.await("a2 a3")
	until(t, "the table is empty", func() bool { return count(t, p.pool, "sekali_queued") == 0 })
	if n := count(t, p.pool, "sekali_dead_letters WHERE state = 'waiting'"); n != 2 {
		t.Errorf("%d letters wait, want 2", n)
	}
}

func TestAConflictHoldsNothing(t *testing.T) {
	t.Parallel()
	p := startProjection(t, sqlite(t), service.Options{})
	p.change("a1")
	testkit.Must(t, p.pubSub.Publish("changes", message.NewMessage("a1", []byte("a1 with a new timestamp"))))
	p.change("a2")

	p.await("a1 a2")
	if n := count(t, p.pool, "sekali_dead_letters WHERE state = 'waiting'"); n != 1 {
		t.Errorf("%d letters wait, want the conflict", n)
	}
}

func TestOneLaneWaitsBehindARetryAndPassesADeadLetter(t *testing.T) {
	t.Parallel()
	p := newProjectionOn(t, sqlite(t), service.Config{Lane: service.OneLane})
	p.stop = start(t, p.App)
	p.change("a1!", "a2")
	p.await("a2")

	p.treatBadAs(service.RetryAfter(errors.New("the warehouse opens later"), service.Day))
	p.change("a3!", "b1")
	if n := count(t, p.pool, "sekali_queued WHERE behind = 1"); n != 1 || p.applied("b") != "" {
		t.Errorf("%d messages wait behind the retry, and lane b has %q; want b1 to wait", n, p.applied("b"))
	}
}

func TestAnOrderedHandlerCannotPassDeadLetters(t *testing.T) {
	t.Parallel()
	startWith := func(o service.Options) error {
		db := sqlite(t)
		newProjection(t, db, o)

		grouped := memorybroker.New(memorybroker.Faults{Groups: true}).Connect("shop")
		app, err := service.OpenOn(t.Context(), db, grouped, service.Config{Name: "shop", Logger: slog.New(slog.DiscardHandler)})
		testkit.Must(t, err)
		t.Cleanup(func() { app.Close() })
		service.Handle(app, service.Topic[Order]{Name: "orders"}, ignore, o)

		return app.Start(t.Context())
	}

	mentions(t, startWith(service.Options{PassDeadLetters: true, Order: &service.OrderConfig{}}), "remove PassDeadLetters")
	testkit.Must(t, startWith(service.Options{PassDeadLetters: true}))
}
