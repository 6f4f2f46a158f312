package cli

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// millApp is a Watermill application on SQLite and GoChannel. Its messages are words, whose first letter is their entity.
type millApp struct {
	*service.App

	t      *testing.T
	dsn    string
	db     *sql.DB
	router *message.Router
	failed sync.Map
}

func newMillApp(t *testing.T, dsn string, c service.Config) *millApp {
	t.Helper()

	return openMillApp(t, dsn, c, func(db inbox.Database, c service.Config) (*service.App, error) {
		return service.Open(t.Context(), db, service.Watermill, c)
	})
}

func openMillApp(t *testing.T, dsn string, c service.Config, open func(inbox.Database, service.Config) (*service.App, error)) *millApp {
	t.Helper()
	src, err := source.Parse("test", dsn)
	testkit.Must(t, err)
	db, err := src.Open(context.Background(), true)
	testkit.Must(t, err)
	t.Cleanup(func() { db.Close() })
	testkit.Exec(t, db, "CREATE TABLE IF NOT EXISTS effects (word text)")

	c.Migrate = true
	c.AllowLoss = service.LossOnRestart
	c.Keep = 30 * service.Day
	c.KeepSent = cmp.Or(c.KeepSent, service.Day)
	c.Logger = silent.Logger
	c.Router.Stack.InPlace = time.Nanosecond
	c.Router.Stack.Delays = []time.Duration{200 * time.Millisecond}
	app, err := open(sqliteinbox.Database(db, sqliteinbox.Config{}), c)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	return &millApp{App: app, t: t, dsn: dsn, db: db}
}

func newGoChannel() *gochannel.GoChannel {
	return gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
}

func (a *millApp) handle(name, topic string, from message.Subscriber, fn message.NoPublishHandlerFunc) {
	if a.router == nil {
		router, err := a.NewRouter(message.RouterConfig{}, nil)
		testkit.Must(a.t, err)
		a.router = router
	}
	a.router.AddConsumerHandler(name, topic, from, fn)
}

// write fails once for a word that ends with "!".
func (a *millApp) write(msg *message.Message) error {
	word := string(msg.Payload)
	if _, again := a.failed.LoadOrStore(word, true); !again && strings.HasSuffix(word, "!") {
		return errors.New("not yet")
	}
	_, err := a.DB().ExecContext(msg.Context(), "INSERT INTO effects VALUES ($1)", word)

	return err
}

func (a *millApp) start() (stop func()) { return testkit.Serve(a.t, a) }

// send publishes in one transaction, and waits for the relay.
func (a *millApp) send(p message.Publisher, topic, words string) {
	a.t.Helper()
	testkit.Must(a.t, a.InTx(a.t.Context(), func(ctx context.Context) (err error) {
		for word := range strings.FieldsSeq(words) {
			err = errors.Join(err, p.Publish(topic, message.NewMessageWithContext(ctx, word, []byte(word))))
		}
		return err
	}))
	a.awaitRows("sekali_outbox", 0)
}

func (a *millApp) awaitRows(from string, n int) {
	a.t.Helper()
	testkit.Until(a.t, "the rows of "+from, func() bool { return testkit.Count(a.t, a.db, "SELECT count(*) FROM "+from) == n })
}

// wantEffects compares the effects, in their order.
func (a *millApp) wantEffects(want string) {
	a.t.Helper()
	var got string
	row := a.db.QueryRow("SELECT coalesce(group_concat(word, ' '), '') FROM (SELECT word FROM effects ORDER BY rowid)")
	testkit.Must(a.t, row.Scan(&got))
	if got != want {
		a.t.Errorf("the effects are %q, want %q", got, want)
	}
}

// backUp returns the DSN of a copy.
func (a *millApp) backUp() string {
	path := filepath.Join(a.t.TempDir(), "backup.db")
	testkit.Exec(a.t, a.db, "VACUUM INTO '"+path+"'")

	return "sqlite:" + path
}

func TestAnOperatorRunsAWatermillApplicationWithoutItsBroker(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock"})
	pubSub := newGoChannel()
	events := a.Publisher("events", pubSub)
	var fixed atomic.Bool
	a.handle("reserve stock", "orders", pubSub, func(msg *message.Message) error {
		if !fixed.Load() {
			return inbox.Permanent(errors.New("no such item"))
		}
		return a.write(msg)
	})
	a.start()
	a.send(events, "orders", "a1")
	a.awaitRows("sekali_dead_letters", 1)

	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn, "SEKALI_WHO=ada"}}
	awaitStatus := func(state string) (r result) {
		testkit.Until(t, "the consumer is "+state, func() bool {
			r = c.call("status")
			return strings.Contains(r.out, "(watermill)  "+state)
		})
		return r
	}
	status := awaitStatus("running").wants(exitLeft, "cannot see this broker's backlog", "1 dead letter",
		"running n/a 0 1", `"n/a" means`)
	if strings.Contains(status.out, "?") {
		t.Errorf("the status of a Watermill application has a question mark:\n%s", status.out)
	}
	unnamed := caller{t: t, env: []string{"SEKALI_INBOX=" + a.dsn}}
	if out := unnamed.call("status").wants(exitLeft, "Outbox: ", "Left in the database: ").both; strings.Contains(out, "inbox") {
		t.Errorf("status names a database that has no name:\n%s", out)
	}
	c.follow(status, "dlq show").wants(exitDone, "no such item")
	c.call("dlq", "list").wants(exitDone, "reserve stock", "a1")

	get := c.pages()
	ada := func(*http.Request) (string, error) { return "ada", nil }
	embedded := httptest.NewRecorder()
	a.Handler(console.For(a, ada)).ServeHTTP(embedded, httptest.NewRequest(http.MethodGet, "/sekali/", http.NoBody))
	for _, overview := range []string{get("/"), embedded.Body.String()} {
		testkit.Says(t, overview, "reserve stock", "Not counted")
		if strings.Contains(overview, ">Backlog<") || strings.Contains(overview, ">unknown<") {
			t.Errorf("the overview has figures that cannot be known:\n%s", overview)
		}
	}
	testkit.Says(t, get("/letters?queue=reserve+stock+(watermill)"), "no such item", `"queue?name=reserve%20stock"`)
	getEmbedded := func(path string) string {
		page := httptest.NewRecorder()
		a.Handler(console.For(a, ada)).ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/sekali"+path, http.NoBody))
		return page.Body.String()
	}
	for _, page := range []string{scrape(t, get), scrape(t, getEmbedded)} {
		testkit.Says(t, page, `consumer="reserve stock"`, `state="collected"} 1`)
	}

	fixed.Store(true)
	c.follow(c.call("explain", "a1"), "dlq redrive").wants(exitDone)
	a.awaitRows("effects", 1)
	testkit.Until(t, "it is healthy", func() bool {
		return strings.Contains(getEmbedded("/metrics"), `sekali_healthy{scope="service"} 1`)
	})
	c.call("status").wants(exitDone, "running n/a 0 0 ", "No known problems")

	c.call("pause", "reserve stock", "--why", "a repair").wants(exitDone)
	resume := awaitStatus("paused").pasted("sekali resume")
	resume[len(resume)-1] = "repaired" // in place of the dots
	c.call(resume...).wants(exitDone)
	a.send(events, "orders", "a1 a2")
	a.awaitRows("effects", 2)
	a.wantEffects("a1 a2")
}

func TestAWatermillApplicationPurgesItsOldClaims(t *testing.T) {
	t.Parallel()
	dsn := places[0].dsn(t)
	run := func(words string) (a *millApp, stop func()) {
		a = newMillApp(t, dsn, service.Config{Name: "stock"})
		pubSub := newGoChannel()
		events := a.Publisher("events", pubSub)
		a.handle("reserve", "orders", pubSub, a.write)
		stop = a.start()
		a.send(events, "orders", words)
		return a, stop
	}

	a, stop := run("a1 a2")
	stop()
	testkit.Exec(t, a.db, "UPDATE processed_messages SET processed_at = 1000 WHERE message_key = 'a1'",
		"UPDATE sekali_consumers SET purged_at = 1000")

	a, _ = run("a2")
	a.awaitRows("processed_messages", 1)
	a.wantEffects("a1 a2")
}

func TestTheFoundAnswerOfAWatermillCallGoesToItsHandlersPublisher(t *testing.T) {
	t.Parallel()
	find := func(context.Context, string) (*message.Message, error) {
		return message.NewMessage("", []byte("found")), nil
	}
	call := &service.CallConfig{Timeout: 100 * time.Millisecond, Find: find, FindAfter: time.Millisecond}
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "billing", Handlers: map[string]service.HandlerConfig{"charge": {Call: call}}})
	requests := newGoChannel()
	answers := newGoChannel()
	bus := a.Publisher("requests", requests)
	a.handle("book", "charged", answers, a.write)
	a.router.AddHandler("charge", "charges", requests, "charged", answers, func(*message.Message) ([]*message.Message, error) {
		return nil, errors.New("the response is lost")
	})
	a.start()

	a.send(bus, "charges", "a1")
	a.awaitRows("processed_messages WHERE message_key = 'a1'", 1)
	a.awaitRows("sekali_outbox", 0)
	a.wantEffects("found")
}
