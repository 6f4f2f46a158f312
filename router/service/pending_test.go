package service_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// steps is a projection whose message "a2<a1" is pending until its lane has applied "a1". Its delay is so long that only a
// commit makes it run again.
type steps struct {
	*projection

	// early is returned for a message that lacks its predecessor.
	early atomic.Pointer[error]
}

func newSteps(t *testing.T, db inbox.Database, o service.Options) *steps {
	t.Helper()
	c := service.Config{Lane: firstLetter, Handlers: map[string]service.HandlerConfig{"steps": {Options: o}}}
	s := &steps{projection: &projection{application: newApplication(t, db, c)}}
	s.early.Store(new(service.NotYet(errors.New("the predecessor is missing"), time.Hour)))
	s.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
	s.router.AddConsumerHandler("steps", "changes", s.pubSub, s.step)
	testkit.Exec(t, db.Pool, "CREATE TABLE IF NOT EXISTS applied (lane char(1), place integer, body text)")

	return s
}

// patient makes the retry schedule of newApplication last for longer than a test.
var patient = service.Options{MaxAttempts: 1_000_000}

func (s *steps) step(msg *message.Message) error {
	own, needed, waits := strings.Cut(string(msg.Payload), "<")
	msg.Payload = []byte(own)
	if err := s.apply(msg); err != nil || !waits {
		return err
	}

	var found int
	ctx := msg.Context()
	if err := txn.From(ctx).QueryRow(ctx, "SELECT count(*) FROM applied WHERE body = '"+needed+"'").Scan(&found); err != nil {
		return err
	}
	if found == 0 {
		return *s.early.Load()
	}

	return nil
}

// inModelOrder applies messages of one lane as NotYet promises: after each commit, the oldest pending one that can runs next.
func inModelOrder(arrivals []string) (applied []string) {
	var pending []string
	isReady := func(m string) bool {
		_, needed, waits := strings.Cut(m, "<")
		return !waits || slices.Contains(applied, needed)
	}

	for _, m := range arrivals {
		pending = append(pending, m)
		for i := slices.IndexFunc(pending, isReady); i >= 0; i = slices.IndexFunc(pending, isReady) {
			own, _, _ := strings.Cut(pending[i], "<")
			if !slices.Contains(applied, own) {
				applied = append(applied, own)
			}
			pending = slices.Delete(pending, i, i+1)
		}
	}

	return applied
}

func TestPendingMessagesLetTheirLanePassAndRunAfterEachCommit(t *testing.T) {
	t.Parallel()
	for name, open := range untunedStores {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSteps(t, open(t), patient)
			start(t, s.App)

			random := rand.New(rand.NewPCG(7, uint64(len(name))))
			want := make(map[string][]string)
			for lane := range strings.SplitSeq("abcdef", "") {
				arrivals := strings.Fields(strings.ReplaceAll("x1 x2<x1 x3<x2 x4<x1 x5<x3 x6 x7<x1", "x", lane))
				arrivals = append(arrivals, arrivals[random.IntN(len(arrivals))])
				random.Shuffle(len(arrivals), func(i, j int) { arrivals[i], arrivals[j] = arrivals[j], arrivals[i] })
				t.Log(arrivals)

				want[lane] = inModelOrder(arrivals)
				s.change(arrivals...)
			}

			for _, applied := range want {
				s.await(strings.Join(applied, " "))
			}
			until(t, "the table is empty", func() bool { return count(t, s.pool, "sekali_queued") == 0 })
			if n := count(t, s.pool, "sekali_dead_letters"); n != 0 {
				t.Errorf("%d dead letters", n)
			}
		})
	}
}

func TestResendsOfAPendingMessageAreStoredOnce(t *testing.T) {
	t.Parallel()
	s := newSteps(t, sqlite(t), patient)
	start(t, s.App)

	s.change("a3<a1", "a2<a1", "a2<a1", "a3<a1", "a2<a1", "a0")
	s.await("a0")
	until(t, "two rows are left", func() bool { return count(t, s.pool, "sekali_queued") == 2 })

	s.change("a1")
	s.await("a0 a1 a3 a2")
}

func TestAMessageThatStaysPendingBecomesALetterThatHoldsNoLane(t *testing.T) {
	t.Parallel()
	s := newSteps(t, sqlite(t), service.Options{MaxAttempts: 300})
	start(t, s.App)

	s.change("a2<a1")
	until(t, "it is a letter", func() bool { return count(t, s.pool, "sekali_dead_letters") == 1 })
	s.change("a1")
	s.await("a1")

	s.redrive("a2<a1")
	s.await("a1 a2")
}

// That is the way out for a lane that was locked before its handler returned NotYet.
func TestAPendingRedriveOpensTheLaneOfItsLetter(t *testing.T) {
	t.Parallel()
	s := newSteps(t, sqlite(t), patient)
	notYet := s.early.Swap(new(service.Permanent(errors.New("no rows"))))
	start(t, s.App)

	s.change("a2<a1", "a1", "a3")
	s.wantHeld("a", "")

	s.early.Store(notYet)
	s.redrive("a2<a1")
	s.await("a1 a2 a3")
}

func TestPendingMessagesWaitBehindALetterAndRunWhenItsLaneOpens(t *testing.T) {
	t.Parallel()
	s := newSteps(t, sqlite(t), patient)
	start(t, s.App)

	s.change("a2<a1!", "a1!", "a3")
	s.wantHeld("a", "")

	s.treatBadAs(nil)
	s.redrive("a1!")
	s.await("a1! a2 a3")
}

func TestNotYetBypassesRetryAndPoisonQueueAndCostsNoAttempt(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"pay": {Options: patient}}})
	poison, err := middleware.PoisonQueue(a.pubSub, "poison")
	testkit.Must(t, err)
	var outside atomic.Int32
	observe := func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			produced, err := next(msg)
			if err != nil {
				outside.Add(1)
			}
			return produced, err
		}
	}
	a.router.AddMiddleware(poison, middleware.Retry{MaxRetries: 3}.Middleware, observe, a.Middleware)

	var polls atomic.Int32
	a.router.AddConsumerHandler("pay", "payments", a.pubSub, func(msg *message.Message) error {
		if attempt := inbox.Attempt(msg.Context()); attempt != 1 {
			t.Errorf("attempt %d", attempt)
		}
		if err := a.write(msg); err != nil || polls.Add(1) > 3 {
			return err
		}
		return service.NotYet(nil, 0)
	})
	start(t, a.App)

	a.send("payments", "p1")
	until(t, "it has committed", func() bool { return a.effects("pay") == 1 })
	if polls.Load() != 4 || outside.Load() != 0 || count(t, a.pool, "sekali_dead_letters") != 0 {
		t.Errorf("%d runs, of which the middleware saw %d errors", polls.Load(), outside.Load())
	}
}

func TestOnlyTheEarlyMessageOfABatchIsPending(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	testkit.Exec(t, db.Pool, "CREATE TABLE effects (body text)")
	app := open(t, db, service.InProcess, service.Config{Name: "shop"})
	service.HandleBatch(app, service.Topic[[]byte]{Name: "payments"}, func(ctx context.Context, bodies [][]byte) error {
		for _, body := range bodies {
			if string(body) == "early" {
				return service.NotYet(nil, time.Hour)
			}
			if _, err := app.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1)", body); err != nil {
				return err
			}
		}
		return nil
	}, service.Options{})

	for i := range 20 {
		send(t, app, "payments", fmt.Sprint(i))
	}
	send(t, app, "payments", "early", "last")
	start(t, app)

	const pending = "sekali_queued WHERE metadata LIKE '%sekali-attempt=0%sekali-pending-due=%'"
	until(t, "the others have committed", func() bool { return count(t, db.Pool, "effects") == 21 && count(t, db.Pool, pending) == 1 })
}

func TestARampGoesOnPastPendingRedrives(t *testing.T) {
	t.Parallel()
	passing := patient
	passing.PassDeadLetters = true
	s := newSteps(t, sqlite(t), passing)
	notYet := s.early.Swap(new(service.Permanent(errors.New("no rows"))))
	start(t, s.App)

	want := "a0!"
	for i := 1; i <= 12; i++ { // more than the first step
		s.change(fmt.Sprintf("a%d<a0!", i))
		want += fmt.Sprint(" a", i)
	}
	s.change("a0!")
	until(t, "all are letters", func() bool { return count(t, s.pool, "sekali_dead_letters") == 13 })

	s.early.Store(notYet)
	s.treatBadAs(nil)
	if run := s.redriveWith(dlq.RedriveConfig{Filter: dlq.Filter{Queue: "steps"}, Ramp: true}); run.Sent != 13 {
		t.Fatalf("%d letters are sent", run.Sent)
	}
	s.await(want)
}

func TestAPendingMessageThatAMiddlewareDropsBecomesALetter(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"pay": {Options: patient}}})
	var seen atomic.Bool
	a.router.AddMiddleware(func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			if seen.Swap(true) {
				return nil, nil
			}
			return next(msg)
		}
	})
	a.router.AddConsumerHandler("pay", "payments", a.pubSub, func(*message.Message) error { return service.NotYet(nil, 0) })
	start(t, a.App)

	a.send("payments", "p1")
	until(t, "it is a letter", func() bool { return count(t, a.pool, "sekali_dead_letters") == 1 })
}

// The outbox takes this handler for a bridge to another broker.
func TestAMessageThatReturnsToItsPublisherUnderTheSameKeyBecomesALetter(t *testing.T) {
	t.Parallel()
	byID := service.Options{Key: "json:/id", OnFailure: service.Topic[[]byte]{}.OnFailure(func(context.Context, []byte, error) error {
		t.Error("the failure handler has run")
		return nil
	})}
	a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"poll": {Options: byID}}})
	a.router.AddHandler("poll", "payments", a.pubSub, "payments", a.pubSub, func(msg *message.Message) ([]*message.Message, error) {
		return []*message.Message{message.NewMessage("again", msg.Payload)}, a.write(msg)
	})
	start(t, a.App)

	a.send("payments", `{"id":"p1"}`)
	until(t, "it is a letter", func() bool { return count(t, a.pool, "sekali_dead_letters WHERE error_text LIKE '%NotYet%'") == 1 })
	if n := a.effects("poll"); n != 1 {
		t.Errorf("%d effects", n)
	}
}
