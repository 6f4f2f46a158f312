package blackbox

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

var answered = service.Topic[[]byte]{Name: "courier.answered"}

// shipping is a service that calls a courier for each message of the queue, and writes the answers as effects.
type shipping struct {
	*rig

	courier *courier.Courier
	client  courier.Client
	call    calls.Config
	answer  handler // defaults to effect

	beforeCall func() // may be nil
}

func (r *rig) shipping(c courier.Config) *shipping {
	r.Helper()
	s := &shipping{rig: r, courier: courier.New(c), call: calls.Config{Timeout: patience, Remembers: c.Remembers}, answer: effect}
	addr, err := s.courier.Start("")
	r.must(err)
	r.Cleanup(s.courier.Stop)
	s.client = courier.NewClient(addr)
	return s
}

// process starts one more process of the service, with so many connections.
func (s *shipping) process(connections int) (stop func()) {
	s.Helper()
	config := router.Config{CallConcurrency: 200, CloseTimeout: s.call.Timeout + time.Second}
	app := s.open(s.store(connections), service.Config{Router: config})
	service.HandleCall(app, orders, answered, s.book, s.call, service.Options{})
	service.Handle(app, answered, s.answer, service.Options{})

	return s.run(app)
}

func (s *shipping) book(ctx context.Context, order []byte) ([]byte, error) {
	if s.beforeCall != nil {
		s.beforeCall()
	}
	label, err := s.client.Book(ctx, string(order))
	if err != nil {
		return nil, err
	}

	return label.Payload, nil
}

// labels waits until n orders have an effect, and checks that each has one label.
func (s *shipping) labels(n int) {
	s.Helper()
	s.eventually(fmt.Sprintf("%d answers", n), func() bool { return s.count("SELECT count(*) FROM effects") >= n })
	labels := s.courier.Labels()
	if len(labels) != n {
		s.Errorf("%d orders have labels, want %d", len(labels), n)
	}
	for order, n := range labels {
		if n != 1 {
			s.Errorf("order %s has %d labels", order, n)
		}
	}
	if got := s.count("SELECT count(*) FROM effects"); got != n {
		s.Errorf("%d effects, want %d", got, n)
	}
	if n := s.count("SELECT count(*) FROM sekali_calls WHERE state <> 'done'"); n != 0 {
		s.Errorf("%d calls are not done", n)
	}
}

// A service refuses settings that would interrupt or repeat calls.
func TestHandleCallRefuses(t *testing.T) {
	t.Parallel()
	s := newRig(t).shipping(courier.Config{})
	for want, call := range map[string]calls.Config{
		"make the Timeout shorter": {Timeout: time.Minute},
		"Remembers is 1s":          {Remembers: time.Second},
	} {
		app := s.open(s.store(4), service.Config{Router: router.Config{CloseTimeout: 25 * time.Second}})
		service.HandleCall(app, orders, answered, s.book, call, service.Options{})
		s.says(s.refused(app).Error(), want)
	}
}

// The handler of the answer may fail as often as it likes.
func TestHandlerOfTheAnswerFails(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newRig(t).shipping(courier.Config{})
	var runs atomic.Int32
	s.answer = func(ctx context.Context, body []byte) error {
		if runs.Add(1) <= 10 {
			return errors.New("failed")
		}
		return effect(ctx, body)
	}
	s.process(4)
	s.send(event("1", "order-1"))
	s.labels(1)
	if requests, _, _ := s.courier.Counts(); requests != 1 || runs.Load() != 11 {
		t.Errorf("%d requests after %d runs, want 1 after 11", requests, runs.Load())
	}
}

// The courier ignores keys and cannot be searched, so each interrupted call would stay uncertain.
func TestDeployInTheMiddleOfCalls(t *testing.T) {
	testkit.FullOnly(t)
	s := newRig(t).shipping(courier.Config{Takes: 2 * time.Second})
	stop := s.process(8)
	const n = 100
	for i := range n {
		s.send(event(fmt.Sprintf("event-%d", i), fmt.Sprintf("order-%d", i)))
	}
	s.eventually("open requests", func() bool { _, open, _ := s.courier.Counts(); return open >= 10 })
	stop()
	s.process(8)
	s.labels(n)
	if _, _, cut := s.courier.Counts(); cut != 0 {
		t.Errorf("%d calls were interrupted", cut)
	}
}

// Each message comes twice, to two processes.
func TestCopiesOfCalls(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newRig(t).shipping(courier.Config{Takes: 100 * time.Millisecond})
	s.process(4)
	s.process(4)
	s.sendEvents(50, 2)
	s.eventually("an empty queue", func() bool { return s.ready(queue) == 0 })
	s.labels(50)
	if requests, _, _ := s.courier.Counts(); requests != 50 {
		t.Errorf("%d requests, want 50", requests)
	}
}

// Calls that wait for the courier hold no connection and no transaction: there can be more of them than connections.
func TestWaitingCallsHoldNoTransaction(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const n, connections = 20, 4
	s := newRig(t).shipping(courier.Config{})
	var waiting atomic.Int64
	answer := make(chan struct{})
	s.beforeCall = func() { waiting.Add(1); <-answer }
	s.process(connections)
	release := sync.OnceFunc(func() { close(answer) })
	defer release()

	s.sendEvents(n, 1)
	s.eventually("all calls wait at once", func() bool { return waiting.Load() == n })
	s.holdsNoTransaction()
	release()
	s.labels(n)
}

// holdsNoTransaction waits for a moment without an open transaction. Those of the relay come and go.
func (s *shipping) holdsNoTransaction() {
	s.eventually("no open transaction", func() bool {
		return s.count(`SELECT count(*) FROM pg_stat_activity
			WHERE datname = current_database() AND xact_start IS NOT NULL AND pid <> pg_backend_pid()`) == 0
	})
}
