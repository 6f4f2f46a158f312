package phases

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

var note = inbox.Note{Who: "test", Why: "it is tested", Stopped: true}

// transport opens a service on a broker that all services of a test share.
type transport func(ctx context.Context, db inbox.Database, c service.Config) (*service.App, error)

func inMemory(t *testing.T) transport {
	server := memorybroker.New(memorybroker.Faults{DropsKnownCopies: true})
	return func(ctx context.Context, db inbox.Database, c service.Config) (*service.App, error) {
		b := server.Connect(c.Name)
		t.Cleanup(func() { testkit.Must(t, b.Close()) })
		return service.OpenOn(ctx, db, b, c)
	}
}

func onRabbitMQ(url string) transport {
	return func(ctx context.Context, db inbox.Database, c service.Config) (*service.App, error) {
		c.Router.Topology = &rabbit.Topology{QueueType: "classic"}
		c.PubSub = c.Router.Topics.Queue == nil
		return service.Open(ctx, db, url, c)
	}
}

func newDatabase(t *testing.T, driver string) inbox.Database {
	db := testinbox.Open(t, driver, testinbox.NewServiceSource(t, driver))
	switch driver {
	case "sqlite":
		return sqliteinbox.Database(db, sqliteinbox.Config{})
	case "mysql":
		return mysqlinbox.Database(db, mysqlinbox.Config{})
	}
	return pginbox.Database(db, pginbox.Config{})
}

// onEachDialect leaves the servers to the long suite, unless the test is mainly about its SQL.
func onEachDialect(t *testing.T, always bool, test func(t *testing.T, db inbox.Database)) {
	t.Parallel()
	for _, driver := range []string{"sqlite", "postgres", "mysql"} {
		if driver == "sqlite" || testkit.Size(always, true) {
			t.Run(driver, func(t *testing.T) { t.Parallel(); test(t, newDatabase(t, driver)) })
		}
	}
}

// rig is one instance of a service with the setting.
type rig struct {
	*service.App

	t     *testing.T
	db    *sql.DB
	owner string
	log   testkit.Log

	mu       sync.Mutex
	arrivals []arrival
	outcomes []inbox.Outcome
}

// arrival is a run of a handler.
type arrival struct {
	body     string
	metadata message.Metadata
	delivery broker.Delivery
}

func (a arrival) replayed() bool { return a.metadata[wire.HeaderReplay] != "" }

func open(t *testing.T, db inbox.Database, on transport, change ...func(*service.Config)) *rig {
	t.Helper()
	r := &rig{t: t, db: db.Pool}
	c := service.Config{Name: "shop", KeepSent: time.Hour, Migrate: true, Logger: r.log.Logger()}
	c.Hooks.Done = func(_ context.Context, e inbox.Event) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.outcomes = append(r.outcomes, e.Outcome)
	}
	for _, fn := range change {
		fn(&c)
	}

	var err error
	r.App, err = on(t.Context(), db, c)
	testkit.Must(t, err)
	r.owner = c.Outbox.Owner
	t.Cleanup(func() {
		if testkit.Must(t, r.Close()); t.Failed() {
			t.Log(r.log.String())
		}
	})

	return r
}

func (r *rig) start() (stop func()) {
	r.t.Helper()
	return testkit.Serve(r.t, r)
}

func (r *rig) until(what string, condition func() bool) {
	r.t.Helper()
	testkit.Until(r.t, what, condition)
}

func (r *rig) count(from string) int {
	r.t.Helper()
	return testkit.Count(r.t, r.db, "SELECT count(*) FROM "+from)
}

// record is a handler.
func (r *rig) record(ctx context.Context, body string) error {
	d, _ := broker.DeliveryOf(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.arrivals = append(r.arrivals, arrival{body, maps.Clone(service.Metadata(ctx)), d})

	return nil
}

// arrived waits for so many runs, and returns all.
func (r *rig) arrived(n int) (all []arrival) {
	r.t.Helper()
	r.until("the handlers have run", func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		all = slices.Clone(r.arrivals)
		return len(all) >= n
	})

	return all
}

// ran waits for these runs, and accepts no others.
func (r *rig) ran(want ...string) {
	r.t.Helper()
	var got []string
	for _, a := range r.arrived(len(want)) {
		got = append(got, a.body)
	}
	if !slices.Equal(got, want) {
		r.t.Fatalf("the handlers ran %q, want %q", got, want)
	}
}

func (r *rig) awaitOutcome(want inbox.Outcome) {
	r.t.Helper()
	r.until("a message is "+want.String(), func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return slices.Contains(r.outcomes, want)
	})
}

// topic has its values as their event IDs.
func topic(name string) service.Topic[string] {
	return service.Topic[string]{Name: name, EventID: func(v string) string { return v }}
}

func (r *rig) try(to service.Topic[string], v string) error {
	return r.InTx(r.t.Context(), func(ctx context.Context) error { return to.Publish(ctx, r.App, v) })
}

func (r *rig) publish(to service.Topic[string], values ...string) {
	r.t.Helper()
	for _, v := range values {
		testkit.Must(r.t, r.try(to, v))
	}
}

func (r *rig) store() *recovery.Store {
	store, err := outboxlink.Of(r.Outbox()).Recovery.Store(r.t.Context())
	testkit.Must(r.t, err)

	return store
}

// sent waits until the relay has sent an event.
func (r *rig) sent(eventID string) (found recovery.Sent) {
	r.t.Helper()
	r.until("event "+eventID+" is sent", func() bool {
		all, err := r.store().SentPage(r.t.Context(), recovery.SentFilter{Bodies: true})
		testkit.Must(r.t, err)
		i := slices.IndexFunc(all, func(s recovery.Sent) bool { return s.Message.Metadata["event_id"] == eventID })
		if i >= 0 {
			found = all[i]
		}
		return i >= 0
	})

	return found
}

func (r *rig) replay(queue string, s recovery.Sent) {
	r.t.Helper()
	testkit.Must(r.t, r.store().ToQueue(r.owner).PublishEach(r.t.Context(), queue, s.Replayed(queue))[0])
}

// lost is an event that a producer has kept, and that never arrived.
func lost(topic, v string, headers ...string) recovery.Sent {
	msg := message.NewMessage("uuid-"+v, []byte(`"`+v+`"`))
	msg.Metadata.Set("event_id", v)
	for pair := range slices.Chunk(headers, 2) {
		msg.Metadata.Set(pair[0], pair[1])
	}

	return recovery.Sent{Topic: topic, Message: msg}
}

func (r *rig) queued(queue string) recovery.Queued {
	n, err := r.store().Queued(r.t.Context(), queue)
	testkit.Must(r.t, err)

	return n
}

// setPhase begins a restore with Hold, and moves it on with the other phases.
func (r *rig) setPhase(p recovery.Phase) {
	r.t.Helper()
	store := r.store()
	testkit.Must(r.t, store.DB.Write(r.t.Context(), func(q *sqldb.Tx) error {
		if store.RestoreIn(q).Phase == recovery.Done {
			store.BeginRestore(q, time.Time{})
		}
		store.SetPhase(q, store.RestoreIn(q).ID, p)
		return nil
	}))
}

// enter is setPhase for a running service, and waits until that knows.
func (r *rig) enter(p recovery.Phase) {
	r.t.Helper()
	r.setPhase(p)
	r.until("the service knows the phase", func() bool {
		known, _ := outboxlink.Of(r.Outbox()).Recovery.Known()
		return known.Phase == p
	})
}
