//go:build long

package habits

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

type mode int

const (
	plain     mode = iota
	converted      // by the guide, but without the habit's fix
	fixed
)

var errNotYet = errors.New("not yet")

// world is one run of an application. Its effects are words in a table. Change config and outside before the first
// call of router.
type world struct {
	t      *testing.T
	mode   mode
	server pubSub
	prefix string // of its topics and groups
	config service.Config
	store  pginbox.Config
	// outside is the router's middleware before Sekali's. All that a habit adds to the router itself comes after it.
	outside []message.HandlerMiddleware
	// acksFailedCommands is the AckCommandHandlingErrors of its command processors.
	acksFailedCommands bool

	log      testkit.Log
	pool     *sql.DB
	producer message.Publisher
	others   *message.Router // has the handlers of unconverted services

	instances []*instance
	topics    sync.Map
	failed    sync.Map
}

// instance is one process of the application. On plain Watermill, app is nil.
type instance struct {
	router *message.Router
	app    *service.App
	db     *sql.DB
}

func newWorld(t *testing.T, server pubSub, m mode) *world {
	w := &world{t: t, mode: m, server: server, prefix: "t" + strings.ToLower(rand.Text()[:8])}
	w.config = service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day, Lane: service.NoLane, Concurrency: 1, Logger: w.log.Logger(),
	}
	w.config.AllowLoss = server.loses
	w.config.Router.Stack.Delays = []time.Duration{100 * time.Millisecond}

	w.pool = testkit.Pool(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
	testkit.Exec(t, w.pool, "CREATE TABLE effects (n serial, word text)")
	w.producer = server.publisher(t)
	w.others = message.NewDefaultRouter(nil)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("effects: %q\n%s", w.words(), &w.log)
		}
	})

	return w
}

func (w *world) addInstance() *instance {
	in := &instance{router: message.NewDefaultRouter(nil), db: w.pool}
	w.instances = append(w.instances, in)
	if w.mode == plain {
		in.router.AddMiddleware(w.outside...)
		return in
	}

	var err error
	in.app, err = middleware.Attach(w.t.Context(), in.router, pginbox.Database(w.pool, w.store), w.config)
	closeAtEnd(w.t, in.app, err)
	in.router.AddMiddleware(w.outside...)
	in.router.AddMiddleware(in.app.Middleware)
	in.db = in.app.DB()

	return in
}

func (w *world) first() *instance {
	if len(w.instances) == 0 {
		w.addInstance()
	}

	return w.instances[0]
}

func (w *world) router() *message.Router { return w.first().router }

// start returns the refusals and warnings of the first instance.
func (w *world) start() (findings string) {
	if len(w.others.Handlers()) > 0 {
		testkit.Run(w.t, w.others.Run, w.others.Running())
	}

	for i, in := range w.instances {
		if in.app == nil {
			testkit.Run(w.t, in.router.Run, in.router.Running())
			continue
		}

		if err := w.runAttached(in.router); err != nil {
			return err.Error()
		}
		if i == 0 {
			findings = w.warnings()
		}
	}

	return findings
}

// runAttached returns the refusal of a router's Run, or nil once it runs. It then runs until the test ends.
func (w *world) runAttached(router *message.Router) error {
	ended := make(chan error, 1)
	go func() { ended <- router.Run(context.Background()) }()

	select {
	case err := <-ended:
		return cmp.Or(err, errors.New("the router has ended"))
	case <-router.Running():
		w.t.Cleanup(func() { testkit.Must(w.t, errors.Join(router.Close(), <-ended)) })
		return nil
	}
}

func (w *world) warnings() string {
	lines := slices.DeleteFunc(strings.Split(w.log.String(), "\n"), func(line string) bool {
		return !strings.Contains(line, "level=WARN")
	})

	return strings.Join(lines, "\n")
}

func (w *world) topic(name string) string {
	if _, exists := w.topics.LoadOrStore(name, true); !exists && w.server.create != nil {
		w.server.create(w.t, w.prefix+name)
	}

	return w.prefix + name
}

func (w *world) subscriber(group string) message.Subscriber {
	return w.server.subscriber(w.t, reading{group: w.prefix + group})
}

// outboxed is the guide's change to a publisher.
func (w *world) outboxed(p message.Publisher) message.Publisher {
	if w.mode == plain {
		return p
	}

	return w.first().app.Publisher("events", p)
}

func (w *world) publisher() message.Publisher { return w.outboxed(w.server.publisher(w.t)) }

// handle adds a handler with a group of its own.
func (w *world) handle(name, topic string, fn message.NoPublishHandlerFunc) *message.Handler {
	return w.router().AddConsumerHandler(name, w.topic(topic), w.subscriber(name), fn)
}

// forward adds a handler that returns one event for each order.
func (w *world) forward(name string, to message.Publisher, event func(order *message.Message) *message.Message) {
	w.router().AddHandler(name, w.topic("orders"), w.subscriber(name), w.topic("events"), to,
		func(order *message.Message) ([]*message.Message, error) { return []*message.Message{event(order)}, nil })
}

// watch records what an unconverted service gets on a topic.
func (w *world) watch(topic string, word func(msg *message.Message) string) {
	w.others.AddConsumerHandler("watch", w.topic(topic), w.subscriber("watch"), func(msg *message.Message) error {
		return insert(msg.Context(), w.pool, word(msg))
	})
}

func body(msg *message.Message) string { return string(msg.Payload) }

func newMessage(ctx context.Context, word string) *message.Message {
	return message.NewMessageWithContext(ctx, watermill.NewUUID(), []byte(word))
}

// send publishes an order of the account ada for each word.
func (w *world) send(words string) {
	for word := range strings.FieldsSeq(words) {
		w.sendAs("ada", word)
	}
}

func (w *world) sendAs(account, word string) {
	msg := newMessage(context.Background(), word)
	msg.Metadata.Set("account", account)
	testkit.Must(w.t, w.producer.Publish(w.topic("orders"), msg))
}

func accountOf(msg *message.Message) string { return msg.Metadata.Get("account") }

// sends returns a play that sends words, and waits for n effects.
func (w *world) sends(words string, n int) func() string {
	return func() string {
		w.send(words)
		return w.await(n)
	}
}

// failsOnce reports whether a message whose word ends with "!" has its first run.
func (w *world) failsOnce(msg *message.Message) bool {
	_, again := w.failed.LoadOrStore(body(msg), true)
	return !again && strings.HasSuffix(body(msg), "!")
}

// writes returns a handler with one effect.
func (w *world) writes(word func(msg *message.Message) string) message.NoPublishHandlerFunc {
	return func(msg *message.Message) error {
		if w.failsOnce(msg) {
			return errNotYet
		}
		return w.write(msg.Context(), word(msg))
	}
}

func (w *world) write(ctx context.Context, word string) error { return insert(ctx, w.first().db, word) }

func insert(ctx context.Context, db *sql.DB, word string) error {
	_, err := db.ExecContext(ctx, "INSERT INTO effects (word) VALUES ($1)", word)
	return err
}

func (w *world) words() (words []string) {
	testkit.Must(w.t, w.pool.QueryRow("SELECT array_agg(word ORDER BY n) FROM effects").Scan(pq.Array(&words)))
	return words
}

// outcomes are the effects in their order, and then the word "letter" for each dead letter.
func (w *world) outcomes() []string {
	if w.mode == plain {
		return w.words()
	}
	letters := testkit.Count(w.t, w.pool, "SELECT count(*) FROM sekali_dead_letters")

	return append(w.words(), slices.Repeat([]string{"letter"}, letters)...)
}

func (w *world) await(n int) string {
	testkit.Until(w.t, fmt.Sprint(n, " outcomes"), func() bool { return len(w.outcomes()) >= n })
	return strings.Join(w.outcomes(), " ")
}

// awaitEnd waits for the effect "end", which follows all others.
func (w *world) awaitEnd() string {
	testkit.Until(w.t, "the last effect", func() bool { return slices.Contains(w.words(), "end") })
	return w.await(0)
}

// refuses returns a play that sends an order, and waits for its effect or for a text in the log.
func (w *world) refuses(text string) func() string {
	return func() string {
		w.send("a")
		testkit.Until(w.t, "an effect or "+text, func() bool { return len(w.words())+w.log.Count(text) > 0 })
		return cmp.Or(strings.Join(w.words(), " "), "refused")
	}
}

func closeAtEnd[T io.Closer](t *testing.T, opened T, err error) T {
	t.Helper()
	testkit.Must(t, err)
	t.Cleanup(func() { _ = opened.Close() })

	return opened
}
