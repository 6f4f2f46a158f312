//go:build long

package console

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/visit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// With SEKALI_SCREENSHOTS, it leaves a picture of each page in that folder.
func TestEveryPageIsAccessible(t *testing.T) {
	f := newFleet(t, map[string][]string{
		"shop":     {queue, "orders.mail", "orders.changes"},
		"billing":  {"billing.invoices", "billing.refunds"},
		"shipping": {"shipping.labels"},
	})
	s := &site{tab: &tab{ctx: browser(t), shop: f.shop, name: "ada"}, url: f.url}
	s.open("")
	s.hurry("it is healthy", shows("Healthy"))
	s.checkEveryWay("overview-healthy")
	s.open("?span=day")
	s.checkEveryWay("overview-day")

	f.makeTrouble()
	s.open("")
	s.until("it has all problems", strings.Join([]string{shows("failing"), shows("is paused"), shows("Held for ordering")}, " && "))
	s.checkEveryWay("overview-trouble")

	kinds, err := f.letters.Kinds(t.Context(), dlq.Filter{})
	s.must(err)
	runs, err := f.letters.Runs(t.Context(), 1)
	s.must(err)
	letter, err := f.letters.Get(t.Context(), 1)
	s.must(err)
	f.trace(letter.Key, "courier/label-7", "orders.booked")

	for name, path := range map[string]string{
		"overview-queue":   "?inbox=billing&consumer=billing.invoices&queue=billing.invoices",
		"overview-service": "?inbox=shop&service=shop",
		"dead-letters":     "letters", "kind": "kind?in=shop&id=" + kinds[0].ID, "letter": "letter?in=shop&id=1",
		"queue": "queue?name=" + queue, "key": "key?key=" + letter.Key, "outbox": "outbox", "calls": "calls", "missing": "missing",
		"redrives": "redrives", "redrive": "redrive?in=shop&id=" + runs[0].ID, "audit-log": "actions", "error": "nowhere",
	} {
		s.open(path)
		if failed := evaluate[bool](s.tab, shows("Back to the overview")); failed != (name == "error") {
			t.Errorf("%s is not shown: %s", name, evaluate[string](s.tab, "document.body.innerText"))
		}
		if green := s.green(); len(green) > 0 && (name == "dead-letters" || name == "kind" || name == "letter") {
			t.Errorf("%s has green: %q", name, green)
		}
		s.checkEveryWay(name)
		s.do("unfold", chromedp.Evaluate[chromedp.Void](`document.querySelectorAll("details").forEach((d) => d.open = true)`))
		s.accessible(name + ", unfolded")
	}

	s.open("")
	s.do("load the images", loadImages)
	f.server.Close()
	s.until("it is stale", shows("stale"))
	s.checkEveryWay("overview-stale")
}

func TestThePagesOfRetriesAndTimersAreAccessible(t *testing.T) {
	ctx := browser(t)
	w := newWarehouse(t, "the warehouse answered with status 503")
	b := &tab{shop: w.shop, ctx: ctx, name: "ada"}
	for _, key := range []string{"reserve-1", "reserve-2"} {
		w.reserve(key, "order-4711", message.Metadata{wire.HeaderGroup: "order-4711"})
	}
	w.remind("order-4711")

	retries := links(w.page("retries", http.StatusOK), "retry?")
	for name, path := range map[string]string{
		"retries": "retries", "retry": retries[0], "retry-behind": retries[1],
		"timers": "timers", "timer": "timer?id=1", "timer-gone": "timer?id=2",
	} {
		b.do("open "+name, chromedp.Navigate(w.url+path))
		b.checkEveryWay(name)
	}
}

var loadImages = chromedp.Evaluate[chromedp.Void](
	`Promise.allSettled([...document.images].map((i) => (i.loading = "eager", i.decode())))`, chromedp.EvalAwaitPromise)

// checkEveryWay checks the page on a phone and on a desktop, in both colour schemes.
func (b *tab) checkEveryWay(name string) {
	b.Helper()
	for _, scheme := range []string{"dark", "light"} {
		_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
		})
		b.must(err)
		for _, width := range []int64{390, 1400} {
			b.do("resize", chromedp.EmulateViewport(width, 800), loadImages)
			b.accessible(fmt.Sprint(name, "-", width, "-", scheme))
			picture(b.ctx, b.T, fmt.Sprint(name, "-", width, "-", scheme))
		}
	}
}

// fleet is services with a database each and a day of history, and their console.
type fleet struct {
	*shop // the first of them

	apps   map[string]*service.App
	server *httptest.Server
	url    string
}

type job struct {
	Order   string `json:"order"`
	Version int    `json:"version"`
	Fails   string `json:"fails,omitempty"`
	Final   bool   `json:"final,omitempty"`
}

func (j job) run(context.Context) error {
	switch {
	case j.Final:
		return inbox.Permanent(errors.New(j.Fails))
	case j.Fails != "":
		return errors.New(j.Fails)
	}
	return nil
}

func newFleet(t *testing.T, services map[string][]string) *fleet {
	t.Helper()
	f := &fleet{shop: &shop{T: t, broker: testkit.NewVirtualHost(t)}, apps: make(map[string]*service.App)}
	conn, err := rabbit.NewConnection(f.broker, rabbit.ConnectionConfig{Logger: silent})
	f.must(err)
	t.Cleanup(func() { conn.Close() })
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	f.must(err)

	sys := system.New(nil, 0)
	sys.Name, sys.Broker = "shop", conn
	for name, queues := range services {
		db := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
		app, err := service.Open(t.Context(), pginbox.Database(db, pginbox.Config{}), f.broker,
			service.Config{Name: name, Migrate: true, KeepSent: service.Day, Logger: silent})
		f.must(err)
		t.Cleanup(func() { app.Close() })
		f.apps[name] = app
		f.run(app, queues)

		sys.AddDatabase(
			system.Stores{Name: name, Inbox: app.Inbox(), Outbox: app.Outbox(), Calls: app.Calls(), Order: app.Order()})
		if name == "shop" {
			f.db, f.letters, f.outbox = db, app.Letters(), app.Outbox()
			sys.SetLetters(app.Letters())
		} else {
			sys.AddTable(name, app.Letters())
		}
	}

	handler, err := console.New(f.letters, console.Config{Authorize: asOperator("ada"), Publisher: pub.ToQueues(), Logger: silent})
	f.must(err)
	t.Cleanup(func() { handler.Close() })
	f.server = httptest.NewServer(visit.Console(handler, visit.Visit{System: sys}))
	t.Cleanup(f.server.Close)
	f.url = f.server.URL + prefix

	return f
}

func (f *fleet) run(app *service.App, queues []string) {
	for _, name := range queues {
		var o service.Options
		if name == "orders.changes" {
			o.Order = &order.Config{Group: "json:/order", Number: "json:/version"}
		}
		service.Handle(app, service.Topic[job]{Name: name}, func(ctx context.Context, j job) error { return j.run(ctx) }, o)

		seed := float64(len(name) * int(name[len(name)-2]) % 97)
		f.record(app, name, service.Day, func(ago float64) history.Counts {
			n := (20 + seed) * (1 + 0.5*math.Cos(ago/229) + 0.1*math.Sin(ago/(11+seed)+seed) + 0.4*rand.Float64())
			return history.Counts{Processed: int64(n), Duplicate: rand.Int64N(int64(n/15) + 1)}
		})
	}
	testkit.Serve(f, app)
}

// record invents traffic: the counts of each heartbeat, by how many minutes ago it was. It goes on until the test ends.
func (f *fleet) record(app *service.App, consumer string, since time.Duration, counts func(ago float64) history.Counts) {
	var c history.Consumer
	for ago := since; ago > 0; ago -= history.Every {
		c.Buckets = append(c.Buckets, history.Bucket{Start: time.Now().Add(-ago), Counts: counts(ago.Minutes())})
	}
	recorder := inboxlink.Of(app.Inbox()).History
	f.must(recorder.Write(f.Context(), map[string]history.Consumer{consumer: c}))

	testkit.Run(f, func(ctx context.Context) error {
		for ticks := time.Tick(history.Every); ; {
			recorder.Tally(consumer).Count(counts(0))
			select {
			case <-ticks:
			case <-ctx.Done():
				return nil
			}
		}
	}, nil)
}

func (f *fleet) send(topic string, n int, j job) {
	app := f.apps["shop"]
	f.must(app.InTx(f.Context(), func(ctx context.Context) (err error) {
		for i := range n {
			j.Order = fmt.Sprint("order-", 4711+i)
			err = errors.Join(err, service.Topic[job]{Name: topic}.Publish(ctx, app, j))
		}
		return err
	}))
}

func (f *fleet) makeTrouble() {
	f.record(f.apps["billing"], "billing.invoices", 14*time.Minute, func(ago float64) history.Counts {
		return history.Counts{Failed: int64(75 - 2*ago), FirstFailed: 40}
	})
	f.send("billing.invoices", 3, job{})
	f.send("billing.invoices", 8, job{Fails: "create invoice: the tax service answered with status 503"})
	f.send("orders.changes", 2, job{Version: 3})

	f.send(queue, 3, job{})
	f.send(queue, 6, job{Fails: "price of item 4711 is missing", Final: true})
	f.send(queue, 2, job{Fails: "unknown currency XBT", Final: true})
	testkit.Until(f, "the letters are collected", func() bool { return f.count() == 8 })
	testkit.Exec(f, f.db, `UPDATE sekali_dead_letters SET died_at = died_at - id * id * interval '9 minutes',
		first_failure = first_failure - id * id * interval '9 minutes'`,
		`INSERT INTO sekali_outbox_aside (event_id, topic, uuid, metadata, payload, created_at, refused_at, reason)
		VALUES ('label-1', 'courier.booked', 1, '', '{}', now(), now(), 'no queue is bound')`)

	paused := true
	_, err := f.apps["shipping"].Inbox().Change(f.Context(), "shipping.labels", inbox.Change{Paused: &paused},
		inbox.Note{Who: "bob", Why: "the courier has an outage"})
	f.must(err)
	if status, text := f.post(f.url+"send", "in=shop&id=8&why=fixed+in+1.4"); status != http.StatusOK {
		f.Fatal(status, text)
	}
}
