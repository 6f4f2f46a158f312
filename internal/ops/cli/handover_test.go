package cli

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAServiceSendsTheRedrivesOfItsBroker(t *testing.T) {
	t.Parallel()
	everywhere(t, func(_ *testing.T, s *shop) {
		r := newBranch(s, &memory{name: "nats"}, "stock", 12)
		r.call("dlq", "redrive", "--queue", "stock", "--dry-run").wants(exitDone, "12 would be sent")

		paused := r.call("dlq", "redrive", "--queue", "stock", "--ramp", "-y", "--why", "a try", "--json").
			wants(exitLeft, "the run paused: 10 of 10 letters came back, the last one with:", "--resume").line()
		r.fixed.Store(true)
		r.call("dlq", "redrive", "--resume", paused["run"].(string), "--why", "fixed").
			wants(exitDone, "done, looked at 12 letters", "12 processed, 0 came back")
		r.hasHandled(12)

		r.call("dlq", "show", "12").wants(exitDone, "ada", "fixed")
		r.call("dlq", "redrive", "--queue", "stock", "--why", "again").wants(exitDone, "nothing to redrive")
	})
}

func TestAServiceOnABrokerWithoutANameSendsRedrives(t *testing.T) {
	t.Parallel()
	r := newBranch(newShop(t, places[0]), &memory{}, "stock", 1)
	r.fixed.Store(true)
	r.exec("INSERT INTO processed_messages (consumer_name, message_key) SELECT consumer_name, message_key FROM sekali_dead_letters")
	r.call("dlq", "redrive", "1", "--verdict", "processed", "--as-new", "--why", "fixed").wants(exitDone, "1 sent")
	r.hasHandled(1)
	r.call("dlq", "show", "1").wants(exitDone, "#redrive-")
}

// The short --timeout also limits the opening of the database.
func TestTimedARedriveWaitsForAnInstanceOfItsService(t *testing.T) {
	testkit.FullOnly(t)
	everywhere(t, func(t *testing.T, s *shop) {
		r := newBranch(s, &memory{name: "nats"}, "stock", 2)
		r.stop()
		r.fixed.Store(true)
		newBranch(s, r.broker, "mail", 0) // it does not own the queue
		ctx, stop := context.WithCancel(t.Context())
		var serving sync.WaitGroup
		defer func() { stop(); serving.Wait() }()
		letters, other := r.app.Letters(), &memory{name: "kafka"}
		serving.Go(func() { private.Of(letters).Serve(ctx, other, nil, "stock") })

		run := r.call("dlq", "redrive", "--queue", "stock", "--why", "fixed", "--json", "--timeout", "2500ms").
			wants(exitLeft, `no instance that handles queue "stock" has taken it`, "--resume").line()
		if run["state"] != "paused" || run["sent"] != 0.0 {
			t.Errorf("%v", run)
		}

		resumed := make(chan result, 1)
		go func() { resumed <- r.callContext(ctx, "dlq", "redrive", "--resume", run["run"].(string)) }()
		r.until("the run is offered again", func() bool {
			return strings.Contains(r.call("dlq", "runs").out, "it waits for an instance of its service")
		})

		// All releases refuse to resume a run with the publisher of another host.
		if _, err := letters.Resume(ctx, port.Queues(other), r.lastRun(), dlq.ResumeConfig{}); err == nil {
			t.Error("another broker has resumed it")
		}

		r.start()
		r.hasHandled(2)
		receive(t, "the command ends", resumed).wants(exitDone, "done")
	})
}

// redriving starts a redrive, and returns when its service publishes.
func (r *branch) redriving(ctx context.Context) (ended <-chan result, release func()) {
	r.fixed.Store(true)
	held, release := r.broker.(*memory).hold(r.t)
	results := make(chan result, 1)
	go func() { results <- r.callContext(ctx, "dlq", "redrive", "--queue", r.service, "--why", "fixed") }()
	receive(r.t, "the service publishes", held)

	return results, release
}

func (r *branch) lastRun() string {
	runs, err := r.app.Letters().Runs(r.t.Context(), 1)
	testkit.Must(r.t, err)

	return runs[0].ID
}

func TestAnotherInstanceContinuesARedrive(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		r := newBranch(s, &memory{name: "nats"}, "stock", 3)
		ended, release := r.redriving(t.Context())
		r.stop()
		release()

		r.start()
		receive(t, "the command ends", ended).wants(exitDone, "done, looked at 3 letters", "3 sent")
		r.hasHandled(3)
	})
}

func TestAnOperatorStopsARedriveOfAService(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		r := newBranch(s, &memory{name: "nats"}, "stock", 3)
		ctx, interrupt := context.WithCancel(t.Context())
		ended, release := r.redriving(ctx)
		interrupt()
		receive(t, "the command ends", ended).wants(exitLeft, "paused", "interrupted", "--resume")

		release()
		r.until("the batch is stored", func() bool { return r.count(dlq.Sending) == 0 })
		r.call("dlq", "runs").wants(exitDone, "paused (interrupted)")
		r.call("dlq", "redrive", "--cancel", r.lastRun(), "--why", "no").wants(exitDone)

		r = newBranch(s, r.broker, "mail", 1)
		ended, _ = r.redriving(t.Context())
		r.call("dlq", "redrive", "--cancel", r.lastRun(), "--why", "not now").wants(exitDone)
		receive(t, "the command ends", ended).wants(exitLeft, "another operator cancelled", "not now")
	})
}

func TestLettersOfSeveralServicesGetARunEach(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.publish(d.queue, "order-1", "x")
	d.until("it is dead", func() bool { return d.depth(d.queue+".dlq") == 1 })
	d.call("dlq", "collect", d.queue+".dlq", "--until-empty").wants(exitDone)
	stock := newBranch(d.shop, &memory{name: "nats"}, "stock", 2)
	mail := newBranch(d.shop, &memory{name: "kafka"}, "mail", 1)
	stock.fixed.Store(true)
	mail.fixed.Store(true)
	d.fix()
	noURL := caller{t: t, env: d.env[:2]}

	noURL.call("dlq", "redrive", "1", "--why", "fixed").wants(exitUsage, "which broker? Give --amqp URL, or set SEKALI_AMQP_URL",
		"Letters.Redrive")
	noURL.call("dlq", "redrive", "--all", "-y", "--why", "fixed").wants(exitUsage, "which broker?")
	caller{t: t}.call("dlq", "redrive", "2", "--db", d.dsn, "--why", "fixed").wants(exitFailed, "--inbox")
	noURL.call("dlq", "redrive", "2", "4", "--why", "fixed").wants(exitDone, "Queue stock:", "Queue mail:", "1 sent")
	stock.hasHandled(1)
	mail.hasHandled(1)

	d.call("dlq", "redrive", "--all", "-y", "--why", "fixed").wants(exitDone, "1 sent", "Queue "+d.queue+":", "Queue stock:")
	d.processed("order-1")
	stock.hasHandled(2)
}

func TestAHandOverNeedsNoRecordOfTheBrokerInTheRegistry(t *testing.T) {
	t.Parallel()
	r := newBranch(newShop(t, places[0]), &memory{name: "nats"}, "stock", 1)
	r.exec("UPDATE sekali_consumers SET queue_topology = NULL")
	r.fixed.Store(true)
	r.call("dlq", "redrive", "1", "--why", "fixed").wants(exitDone, "1 sent")
	r.hasHandled(1)
}

func TestAServiceSendsTheLetterOfAResolvedCall(t *testing.T) {
	t.Parallel()
	r := &branch{shop: newShop(t, places[0]), broker: &memory{name: "nats"}, service: "stock"}
	r.topic.Name = "stock"
	book := service.Topic[string]{Name: "book"}
	r.more = func(app *service.App) {
		service.HandleCall(app, book, service.Topic[any]{}, func(context.Context, string) (any, error) {
			if !r.fixed.Load() {
				return nil, io.ErrUnexpectedEOF
			}
			r.handled.Add(1)
			return nil, nil
		}, calls.Config{Timeout: 500 * time.Millisecond}, service.Options{})
	}
	r.start()
	testkit.Must(t, r.app.InTx(t.Context(), func(ctx context.Context) error { return book.Publish(ctx, r.app, "a") }))
	r.until("it is dead", func() bool { return r.count(dlq.Waiting) == 1 })

	r.fixed.Store(true)
	r.call("calls", "resolve", "1", "--not-made", "--why", "the courier found nothing").wants(exitDone, "Resolved call", "1 sent")
	r.hasHandled(1)
}

func TestANumberIsSkippedOnAnotherBroker(t *testing.T) {
	t.Parallel()
	r := &branch{shop: newShop(t, places[0]), broker: &memory{name: "nats"}, service: "stock"}
	r.topic.Name = "stock"
	steps := service.Topic[string]{Name: "steps", Group: func(string) string { return "g" }}
	r.more = func(app *service.App) {
		service.Handle(app, steps, func(_ context.Context, step string) error {
			if step == "first" {
				return inbox.Permanent(errors.New("no such item"))
			}
			r.handled.Add(1)
			return nil
		}, service.Options{Order: &order.Config{}})
	}
	r.start()
	testkit.Must(t, r.app.InTx(t.Context(), func(ctx context.Context) error {
		return errors.Join(steps.Publish(ctx, r.app, "first"), steps.Publish(ctx, r.app, "second"))
	}))
	r.until("the second one waits", func() bool {
		return r.count(dlq.Waiting) == 1 && strings.Contains(r.call("order", "list", "--json").out, `"g"`)
	})

	skip := []string{"order", "skip", "steps", "g", "1", "--why", "given up"}
	r.call(skip...).wants(exitFailed, "is dead letter 1")
	r.call("dlq", "discard", "1", "-y", "--why", "given up").wants(exitLeft, "sekali order skip")
	r.call(append(skip, "-y")...).wants(exitDone, `were not looked at for 1 queue of broker "nats"`)
	r.hasHandled(1)
}
