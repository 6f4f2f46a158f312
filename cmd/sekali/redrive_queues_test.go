package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// newWorkers starts one instance of the service "stock" for each queue. Two messages die in each queue, and the handlers
// are then fixed.
func newWorkers(s *shop, queues ...string) (workers []*branch) {
	s.t.Helper()
	broker := &memory{name: "nats"}
	for i, queue := range queues {
		w := &branch{shop: s, broker: broker, service: "stock", others: queues[:i]}
		w.topic = service.Topic[string]{Name: queue, EventID: func(id string) string { return id }}
		w.start()
		w.kill(w.topic, 2)
		w.fixed.Store(true)
		workers = append(workers, w)
	}

	return workers
}

// kill publishes n messages, and waits until they are dead letters.
func (r *branch) kill(topic service.Topic[string], n int) {
	r.t.Helper()
	before := r.count(dlq.Waiting)
	testkit.Must(r.t, r.app.InTx(r.t.Context(), func(ctx context.Context) (err error) {
		for i := range n {
			err = errors.Join(err, topic.Publish(ctx, r.app, fmt.Sprint("order-", i)))
		}
		return err
	}))
	r.until("they are dead", func() bool { return r.count(dlq.Waiting) == before+int64(n) })
}

// retire stops the worker and retires its consumer, whose letters wait afterwards.
func (r *branch) retire() {
	r.t.Helper()
	r.heard()
	r.stop()
	r.call("dlq", "discard", "--queue", r.topic.Name, "-y", "--why", "removed").wants(exitDone)
	r.call("inbox", "retire", r.topic.Name, "--leave-behind", "-y", "--why", "removed").wants(exitDone)
	r.call("dlq", "reopen", "--queue", r.topic.Name, "-y", "--why", "still needed").wants(exitDone)
}

// abandonRedrive records a run of all letters for a service, like a CLI that is killed while it waits for an instance.
func abandonRedrive(t *testing.T, letters *dlq.Letters, broker string) (id string) {
	t.Helper()
	var following sync.WaitGroup
	following.Go(func() {
		c := dlq.RedriveConfig{Filter: dlq.Filter{All: true}, Progress: func(run dlq.Run) {
			id = run.ID
			runtime.Goexit()
		}}
		_, err := letters.Redrive(t.Context(), port.Service{Broker: broker, Wait: time.Minute}, c)
		t.Errorf("the run has ended: %v", err)
	})
	following.Wait()

	return id
}

func TestARedriveOfAllLettersReachesEachWorker(t *testing.T) {
	t.Parallel()
	everywhere(t, func(_ *testing.T, s *shop) {
		workers := newWorkers(s, "legacy", "orders", "mail")
		workers[0].retire()

		const stay = `2 letters of queue "legacy" cannot be sent: consumer "legacy" is retired`
		s.call("dlq", "redrive", "--dry-run").wants(exitDone, "2 would be sent", "orders", "mail", "legacy", "retired")
		s.call("dlq", "redrive", "--all", "--limit", "3", "-y", "--why", "fixed").wants(exitLeft, stay, "1 sent").lacks("mail")
		workers[1].hasHandled(1)

		s.call("dlq", "redrive", "--all", "-y", "--why", "fixed").wants(exitLeft, stay, "Queue orders:", "1 sent", "Queue mail:", "2 sent")
		workers[1].hasHandled(2)
		workers[2].hasHandled(2)

		s.call("dlq", "redrive", "--all", "-y", "--why", "fixed").wants(exitFailed, "nothing was sent", "is retired")
		s.call("dlq", "runs").wants(exitDone).lacks("legacy", "running")
	})
}

func TestEachConsoleRedrivesTheLettersOfSeveralWorkers(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	workers := newWorkers(s, "legacy", "orders", "mail")
	workers[0].retire()

	for i, v := range workers[1].consoles() {
		picks := fmt.Sprintf("pick=%d&pick=%d&pick=%d", 1+i, 3+i, 5+i)
		v.sees("send "+picks+"&why=fixed", http.StatusOK, "orders", "mail")
		workers[1].hasHandled(int64(1 + i))
		workers[2].hasHandled(int64(1 + i))
		workers[1].until("the runs have ended", func() bool { return !strings.Contains(s.call("dlq", "runs").out, "running") })
	}
}

// consoles returns a visitor of the CLI's console, and one of App.Handler.
func (r *branch) consoles() []visitor {
	cli, link := r.console()
	cli.sees(strings.TrimPrefix(link, cli.base), http.StatusOK)

	server := httptest.NewServer(r.app.Handler(func(*http.Request) (string, error) { return "ada", nil }))
	r.t.Cleanup(server.Close)

	return []visitor{cli, {t: r.t, client: server.Client(), base: server.URL + "/sekali/"}}
}

// The short --timeout also limits the opening of the database.
func TestTimedTheLettersOfARemovedHandlerStay(t *testing.T) {
	s := newShop(t, places[0])
	workers := newWorkers(s, "legacy", "orders")
	workers[0].stop()

	s.call("dlq", "redrive", "--all", "-y", "--why", "fixed", "--timeout", "2500ms").
		wants(exitLeft, "2 sent", `no instance that handles queue "legacy" has taken it`, "--resume")
	workers[1].hasHandled(2)
	s.call("dlq", "runs").wants(exitDone, "paused").lacks("running")
}

func TestARunThatNoInstanceTakesIsReportedAndGivesWay(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		workers := newWorkers(s, "orders", "mail")
		run := abandonRedrive(t, workers[0].app.Letters(), "nats") // no worker has both queues
		s.call("status").wants(exitLeft, "redrive "+run+" waits for an instance", "--cancel "+run)

		longAgo := "'2020-01-01 00:00:00'"
		if s.place.name == "SQLite" {
			longAgo = "1"
		}
		s.exec("UPDATE sekali_run_leases SET until = " + longAgo)
		s.call("dlq", "redrive", "--queue", "orders", "--why", "fixed").wants(exitDone, "2 sent")
		workers[0].hasHandled(2)
		s.call("dlq", "runs", run).wants(exitDone, "paused (no instance of its service")
		s.call("status").wants(exitLeft).lacks(run)
	})
}

func TestThePageOfARunRedrivesLettersThatFailedWithAnotherError(t *testing.T) {
	t.Parallel()
	r := &branch{shop: newShop(t, places[0]), broker: &memory{name: "nats"}, service: "stock"}
	r.topic.Name = "stock"
	orders := service.Topic[string]{Name: "orders"}
	var failure sync.Map
	r.more = func(app *service.App) {
		service.Handle(app, orders, func(context.Context, string) error {
			if text, fails := failure.Load("text"); fails {
				return inbox.Permanent(fmt.Errorf("%s", text))
			}
			r.handled.Add(1)
			return nil
		}, service.Options{})
	}
	r.start()
	failure.Store("text", "an unrelated fault")
	r.kill(orders, 1)
	failure.Store("text", "the price is missing")
	r.kill(orders, 13)
	r.heard()

	v := r.consoles()[1]
	press := func(page, button string) (next string) {
		t.Helper()
		_, run, _ := v.open(submit(t, page, "send", "why=fixed&"+button))
		id := found(t, run, `redrive\?id=([\w-]+)`)
		v.sees("events?id="+id, http.StatusOK, "event: done")
		return v.sees("redrive?id="+id, http.StatusOK)
	}
	letter, err := r.app.Letters().Get(t.Context(), 2)
	testkit.Must(t, err)

	failure.Store("text", "the tax is missing")
	page := press(v.sees("kind?id="+letter.Kind, http.StatusOK), "")
	testkit.Says(t, page, "Paused", "10 failed again", "13 letters of this selection wait")

	failure.Clear()
	page = press(page, "try=ten")
	testkit.Says(t, page, "10 processed", "3 letters of this selection wait")
	if strings.Contains(page, "<h1>Done") {
		t.Errorf("the page says Done while letters wait:\n%s", page)
	}

	testkit.Says(t, press(page, ""), "<h1>Done", "3 processed")
	r.hasHandled(13)
}
