package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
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
			err = errors.Join(err, topic.Publish(ctx, r.app, fmt.Sprint("order-", before+int64(i))))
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
		v.sees(v.form("letters", "Redrive selected", picks), http.StatusConflict,
			"2 redrives began", "queue=orders", "queue=mail", "1 letter of queue &#34;legacy&#34; cannot be sent", "is retired")
		workers[1].hasHandled(int64(1 + i))
		workers[2].hasHandled(int64(1 + i))
		workers[1].until("the runs have ended", func() bool { return !strings.Contains(s.call("dlq", "runs").out, "running") })
	}
}

// consoles returns a visitor of the CLI's console, and one of App.Handler.
func (r *branch) consoles() []visitor {
	cli, link := r.console()
	cli.sees(strings.TrimPrefix(link, cli.base), http.StatusOK)

	server := httptest.NewServer(r.app.Handler(console.For(r.app, func(*http.Request) (string, error) { return "ada", nil })))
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

// The console of a service sends by itself, in a ramp. Its first ten letters would never get a result here.
func TestARemovedHandlerHoldsUpNoOtherQueueOfARamp(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	workers := newWorkers(s, "legacy", "orders")
	legacy, orders := workers[0], workers[1]
	legacy.fixed.Store(false)
	legacy.kill(legacy.topic, 10)
	orders.fixed.Store(false)
	orders.kill(orders.topic, 3)
	orders.fixed.Store(true)
	orders.heard()
	legacy.stop()

	v := orders.consoles()[1]
	list := v.sees(v.form("letters", "Redrive selected", "pick=*"), http.StatusOK, "<h1>Redrives")
	orders.hasHandled(5)

	waiting := found(t, list, `href="(redrive\?id=[\w-]+)"[^\n]*>legacy `)
	orders.until("the page says why the other run waits", func() bool {
		return strings.Contains(v.sees(waiting, http.StatusOK), "legacy is absent")
	})
}

func TestAMissingQueueOfRabbitMQKeepsOnlyItsOwnLetters(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	url := testkit.NewVirtualHost(t)
	s.env = append(s.env, "SEKALI_AMQP_URL="+url)
	testkit.Declare(t, testkit.Channel(t, url), nil, "orders")
	for _, queue := range []string{"legacy", "orders"} {
		s.register(queue)
		s.collects(queue, "order-1")
	}

	s.call("dlq", "redrive", "--all", "-y", "--why", "fixed").wants(exitLeft, "1 sent", `queue "legacy" does not exist`)
	if got := s.rows("SELECT queue, state FROM sekali_dead_letters ORDER BY id"); got != "legacy waiting, orders sent" {
		t.Errorf("the letters are: %s", got)
	}
}

func TestARunThatNoInstanceTakesIsReportedAndGivesWay(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		workers := newWorkers(s, "orders", "mail")
		run := abandonRedrive(t, workers[0].app.Letters(), "nats") // no worker has both queues
		s.call("status").wants(exitLeft, "redrive "+run+" waits for an instance", "--cancel "+run)
		for _, v := range workers[0].consoles() {
			v.sees("", http.StatusOK, "redrive "+run+" waits for an instance")
		}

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

// changingFault is a service with 13 letters of one kind and an unrelated one. They now fail with another error.
type changingFault struct {
	*branch

	kind string
	text atomic.Pointer[string] // of the handler's error, or nil
}

func newChangingFault(t *testing.T) *changingFault {
	r := &changingFault{branch: &branch{shop: newShop(t, places[0]), broker: &memory{name: "nats"}, service: "stock"}}
	r.topic.Name = "stock"
	orders := service.Topic[string]{Name: "orders"}
	r.more = func(app *service.App) {
		service.Handle(app, orders, func(context.Context, string) error {
			if text := r.text.Load(); text != nil {
				return inbox.Permanent(errors.New(*text))
			}
			r.handled.Add(1)
			return nil
		}, service.Options{})
	}
	r.start()
	r.text.Store(new("an unrelated fault"))
	r.kill(orders, 1)
	r.text.Store(new("the price is missing"))
	r.kill(orders, 13)
	r.heard()

	letter, err := r.app.Letters().Get(t.Context(), 2)
	testkit.Must(t, err)
	r.kind = letter.Kind
	r.text.Store(new("the tax is missing"))

	return r
}

func TestAResumeSendsLettersThatFailedWithAnotherError(t *testing.T) {
	t.Parallel()
	r := newChangingFault(t)
	paused := r.call("dlq", "redrive", "--kind", r.kind, "--ramp", "-y", "--why", "fixed", "--json").
		wants(exitLeft, "the tax is missing", "--resume").line()

	r.text.Store(nil)
	r.call("dlq", "redrive", "--resume", paused["run"].(string), "--why", "fixed").wants(exitDone, "13 processed")
	r.hasHandled(13)
}

func TestThePageOfARunRedrivesLettersThatFailedWithAnotherError(t *testing.T) {
	t.Parallel()
	r := newChangingFault(t)
	v := r.consoles()[1]
	press := func(page, button string) (next string) {
		t.Helper()
		_, run, _ := v.open(submit(t, page, "send", "why=fixed&"+button))
		id := found(t, run, `redrive\?id=([\w-]+)`)
		v.sees("events?id="+id, http.StatusOK, "event: done")
		return v.sees("redrive?id="+id, http.StatusOK)
	}

	page := press(v.sees("kind?id="+r.kind, http.StatusOK), "")
	testkit.Says(t, page, "Paused", "10 failed again", "13 letters of this selection wait")

	r.text.Store(nil)
	page = press(page, "try=ten")
	testkit.Says(t, page, "10 processed", "3 letters of this selection wait")
	if strings.Contains(page, "<h1>Done") {
		t.Errorf("the page says Done while letters wait:\n%s", page)
	}

	testkit.Says(t, press(page, ""), "<h1>Done", "3 processed")
	r.hasHandled(13)
}
