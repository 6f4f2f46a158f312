package dlq_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
	_ "modernc.org/sqlite"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	port "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// patience limits how long a test waits.
const patience = testkit.Patience

var boxConfig = inbox.Config{Service: "test", Logger: slog.New(slog.DiscardHandler)}

// database is one kind of database for letters and an inbox.
type database struct {
	name string
	// open returns the database of a rig, which may have its tables already. empty returns one without tables.
	open, empty func(t testing.TB) *sql.DB
	box         func(t testing.TB, db *sql.DB) (*inbox.Inbox, error)
	// mark is the first placeholder.
	mark string
	// aged makes all claims 100 days older.
	aged string
}

const postgresAged = "UPDATE processed_messages SET processed_at = processed_at - INTERVAL '100 days'"

var databases = []database{
	onDriver("postgres", "postgres", "$1", postgresAged),
	onDriver("pgx", "pgx", "$1", postgresAged),
	onDriver("mariadb", "mysql", "?", "UPDATE processed_messages SET processed_at = processed_at - INTERVAL 100 DAY"),
	onDriver("sqlite", "sqlite", "?", "UPDATE processed_messages SET processed_at = processed_at - 8640000000"),
}

func onDriver(name, driver, mark, aged string) database {
	return database{
		name: name, mark: mark, aged: aged,
		open: func(t testing.TB) *sql.DB {
			return pool(t, driver, testinbox.NewMigratedSource(t, driver, "inbox", "dlq"))
		},
		empty: func(t testing.TB) *sql.DB { return pool(t, driver, testinbox.NewSource(t, driver)) },
		box: func(t testing.TB, db *sql.DB) (*inbox.Inbox, error) {
			if err := testinbox.Migrate(t, driver, db); err != nil {
				return nil, err
			}
			return testinbox.Inbox(t, driver, db, boxConfig)
		},
	}
}

// unsafeSQLite does not wait for the disk, so it is fast.
var unsafeSQLite = database{
	name: "sqlite, not synchronous", mark: "?",
	open: func(t testing.TB) *sql.DB {
		return pool(t, "sqlite", testinbox.NewSource(t, "sqlite")+"&_pragma=synchronous(OFF)")
	},
	box: func(t testing.TB, db *sql.DB) (*inbox.Inbox, error) {
		if err := testinbox.Migrate(t, "sqlite", db); err != nil {
			return nil, err
		}
		return sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{Config: boxConfig, AllowLossOnPowerFailure: true})
	},
}

func pool(t testing.TB, driver, dsn string) *sql.DB { return testkit.PoolOf(t, 8, driver, dsn) }

// each runs a test on every database, with one driver each.
func each(t *testing.T, f func(r *rig)) {
	t.Helper()
	dialects := slices.DeleteFunc(slices.Clone(databases), func(d database) bool { return d.name == "pgx" })
	for _, d := range testkit.Sample(t, dialects...) {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel() // these tests wait most of the time
			f(newRig(t, d, dlq.Config{}))
		})
	}
}

// eachDriver runs a test on every database with every driver.
func eachDriver(t *testing.T, f func(r *rig)) {
	t.Helper()
	for _, d := range testkit.Sample(t, databases...) {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel() // these tests wait most of the time
			f(newRig(t, d, dlq.Config{}))
		})
	}
}

// rig has letters and an inbox in one database, and a consumer for the queue "orders".
type rig struct {
	testing.TB

	of      database
	db      *sql.DB
	box     *inbox.Inbox
	config  dlq.Config
	letters *dlq.Letters
	log     *testkit.Log
	collect message.NoPublishHandlerFunc
	pub     *publisher
}

const queue = "orders"

func newRig(t testing.TB, d database, c dlq.Config) *rig {
	t.Helper()
	r := &rig{TB: t, of: d, db: d.open(t), log: &testkit.Log{}, pub: &publisher{}}
	var err error
	r.box, err = d.box(t, r.db)
	r.must(err)
	r.must(dlq.Migrate(t.Context(), r.db))
	if c.Inboxes == nil {
		c.Inboxes = map[string]*inbox.Inbox{"main": r.box}
	}
	c.Logger = r.log.Logger()
	r.config = c
	r.reopen()
	r.register(inbox.Consumer{Name: queue, Queue: queue, KeyRule: inbox.DefaultKey.String()})
	return r
}

func (r *rig) register(c inbox.Consumer) {
	r.Helper()
	r.must(r.box.Register(r.Context(), c))
}

// reopen opens the letters again, as a new process does.
func (r *rig) reopen() {
	r.Helper()
	var err error
	r.letters, err = dlq.Open(r.Context(), r.db, r.config)
	r.must(err)
	r.collect = r.letters.Collector(dlq.CollectorConfig{})
}

func (r *rig) must(err error) { r.Helper(); testkit.Must(r, err) }

// died returns a message as a stack puts it into the dead letter queue, right after a failed attempt.
func (r *rig) died(key, body string, headers ...map[string]any) *message.Message {
	r.Helper()
	h := map[string]any{
		"event_id": key, wire.HeaderReason: "no stock", wire.HeaderConsumer: queue, wire.HeaderQueue: queue,
		wire.HeaderFingerprint: fmt.Sprintf("%x", inbox.Fingerprint([]byte(body))), wire.HeaderClaimedAt: r.clock().Format(time.RFC3339Nano),
		wire.HeaderAttempt: "10",
	}
	if key != "" {
		h[wire.HeaderLetterKey] = inbox.StoredKey(key)
	} else {
		delete(h, "event_id")
	}
	for _, more := range headers {
		for name, v := range more {
			if h[name] = v; v == nil {
				delete(h, name)
			}
		}
	}
	return delivered(queue+".dlq", &inbound.AMQP{Headers: h, Body: []byte(body), Properties: inbound.Properties{ContentType: "text/plain"}})
}

// delivered returns a message as our AMQP subscriber delivers it.
func delivered(from string, d *inbound.AMQP) *message.Message {
	d.Queue = from
	msg := message.NewMessage(d.Properties.MessageID, d.Body)
	for name, v := range d.Headers {
		if text, ok := letter.Text(v); ok {
			msg.Metadata[name] = text
		}
	}
	msg.SetContext(inbound.WithAMQP(context.Background(), d))
	return msg
}

// clock reads the clock of the inbox's database.
func (r *rig) clock() time.Time {
	r.Helper()
	s, err := r.box.Stats(r.Context(), queue)
	r.must(err)
	return s.Now.UTC()
}

// store collects messages and returns the newest letter.
func (r *rig) store(msgs ...*message.Message) *dlq.Letter {
	r.Helper()
	for _, m := range msgs {
		r.must(r.collect(m))
	}
	return r.get(r.list(dlq.Filter{Limit: 1}, dlq.NewestFirst)[0].ID)
}

func (r *rig) list(f dlq.Filter, o dlq.Order) (letters []*dlq.Letter) {
	r.Helper()
	for l, err := range r.letters.Each(r.Context(), f, o) {
		r.must(err)
		letters = append(letters, l)
	}
	return letters
}

func (r *rig) get(id int64) *dlq.Letter {
	r.Helper()
	l, err := r.letters.Get(r.Context(), id)
	r.must(err)
	return l
}

// process commits the claim of a key, as a consumer would.
func (r *rig) process(key, body string) {
	r.Helper()
	var fingerprint []byte
	if body != "" {
		fingerprint = inbox.Fingerprint([]byte(body))
	}
	out, err := r.box.Do(r.Context(), inbox.Claim{Consumer: queue, Key: key, Fingerprint: fingerprint}, func(context.Context) error { return nil })
	r.must(err)
	if out != inbox.Processed {
		r.Fatalf("%s is %s", key, out)
	}
}

func (r *rig) judge(id int64) dlq.Judgement {
	r.Helper()
	js, err := r.letters.Judge(r.Context(), r.get(id))
	r.must(err)

	// A count reads only a part of each letter.
	if n := r.count(dlq.Filter{IDs: []int64{id}, Verdicts: []dlq.Verdict{js[0].Verdict}}); n != 1 {
		r.Errorf("a count by the verdict %q leaves out letter %d", js[0].Verdict, id)
	}

	return js[0]
}

func (r *rig) count(f dlq.Filter) int64 {
	r.Helper()
	n, err := r.letters.Count(r.Context(), f)
	r.must(err)
	return n
}

// states counts the letters by state.
func (r *rig) states() map[dlq.State]int64 {
	r.Helper()
	got := map[dlq.State]int64{}
	for _, s := range dlq.States() {
		if n := r.count(dlq.Filter{States: []dlq.State{s}}); n > 0 {
			got[s] = n
		}
	}
	return got
}

func (r *rig) want(id int64, s dlq.State) {
	r.Helper()
	if l := r.get(id); l.State != s {
		r.Errorf("letter %d is %s, want %s: %s", id, l.State, s, r.history(id))
	}
}

func (r *rig) history(id int64) string {
	r.Helper()
	events, err := r.letters.History(r.Context(), id)
	r.must(err)
	var words []string
	for _, e := range events {
		words = append(words, e.What)
	}
	return strings.Join(words, " ")
}

// all chooses all letters, without a limit of the rate.
func all() dlq.RedriveConfig {
	return dlq.RedriveConfig{Filter: dlq.Filter{All: true}, Rate: -1}
}

func (r *rig) redrive(c dlq.RedriveConfig) dlq.Run {
	r.Helper()
	run, err := r.letters.Redrive(r.Context(), r.pub, c)
	r.must(err)
	if run.State != dlq.Done {
		r.Fatalf("run is %s", run.State)
	}
	return run
}

// unconfirmed is redrive for a run that leaves letters in Sending.
func (r *rig) unconfirmed(c dlq.RedriveConfig) dlq.Run {
	r.Helper()
	c.Lease = time.Second
	run, err := r.letters.Redrive(r.Context(), r.pub, c)
	if err == nil || !strings.Contains(err.Error(), "resume the run") || run.State != dlq.Paused || run.Unconfirmed == 0 {
		r.Fatalf("%+v, %v", run, err)
	}
	return run
}

var note = dlq.Note{Who: "ops", Why: "test"}

// publisher keeps the messages that it confirms. The test decides what becomes of each one.
type publisher struct {
	mu   sync.Mutex
	sent []*message.Message
	to   []string
	// answer returns the result of a publish. It may block or panic. Nil confirms all.
	answer func(queue string, m *message.Message) error
	// after is called for each confirmed message, before the redrive gets the result.
	after func(queue string, m *message.Message)
}

func (p *publisher) PublishEach(_ context.Context, queue string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, m := range msgs {
		if p.answer != nil {
			errs[i] = p.answer(queue, m)
		}
		if errs[i] != nil {
			continue
		}
		p.mu.Lock()
		p.sent, p.to = append(p.sent, m), append(p.to, queue)
		p.mu.Unlock()
		if p.after != nil {
			p.after(queue, m)
		}
	}
	return errs
}

// take returns what was sent since the last take.
func (p *publisher) take() []*message.Message {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := p.sent
	p.sent, p.to = nil, nil
	return out
}

// toWire returns the message as rabbit's publisher sends it.
func toWire(m *message.Message) (inbound.Properties, map[string]any) {
	d, ok := inbound.AMQPOf(m.Context())
	if !ok {
		panic("the message has no delivery")
	}
	return letter.Outgoing(d, m.Metadata)
}

// again returns a redriven message that died once more.
func (r *rig) again(m *message.Message, key string) *message.Message {
	r.Helper()
	_, h := toWire(m)
	body := string(m.Payload)
	h[wire.HeaderReason], h[wire.HeaderConsumer], h[wire.HeaderQueue] = "again", queue, queue
	h[wire.HeaderFingerprint] = fmt.Sprintf("%x", inbox.Fingerprint([]byte(body)))
	h[wire.HeaderClaimedAt] = r.clock().Format(time.RFC3339Nano)
	if key != "" {
		h[wire.HeaderLetterKey] = inbox.StoredKey(key)
	}
	return delivered(queue+".dlq", &inbound.AMQP{Headers: h, Body: m.Payload})
}

var (
	errUnsent  = port.NotSent.Errorf("not sent")
	errRefused = port.Refused.Errorf("unroutable")
	errLost    = errors.New("the answer was lost")
)

// givenKey returns the key that a redrive with AsNew gave a message.
func (r *rig) givenKey(sent *message.Message) string {
	r.Helper()
	_, given, _ := strings.Cut(sent.Metadata[wire.HeaderKey], "/")
	if !strings.Contains(given, wire.RedriveMark) {
		r.Fatalf("it was sent under %q", given)
	}

	return given
}
