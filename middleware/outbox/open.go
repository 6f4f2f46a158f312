package outbox

import (
	"cmp"
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/stall"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Config of an outbox. The zero value works.
type Config struct {
	// AllowLossOnCrash accepts a database that can lose its last commits in a crash. Defaults to
	// false.
	AllowLossOnCrash bool
	// AllowReadOnly skips the check that the tables can be written, for operators' tools. Defaults to false:
	// Open refuses a table that does not accept its rows, and a user who lacks a privilege on one.
	AllowReadOnly bool
	// Hooks see each message when it is written and when it is sent. Defaults to none.
	Hooks Hooks
	// Logger defaults to slog.Default().
	Logger *slog.Logger
	// Owner names this service among those that share the tables. Its relay sends only its messages, and Cancel
	// removes only its timers. See Adopt for the messages from before it was set.
	// Defaults to none: all services without an Owner share one relay, see Service.
	Owner string
	// Service names the service that writes and relays. Without an Owner, each row records it, so that another service
	// does not cancel, drop or reroute the row. A relay sets aside a row that its writer's Topics or virtual host would
	// send elsewhere, which it knows only if the writer had started its own relay. Rows without a service count as
	// everyone's. Relays of one service may have different Topics, as in a rolling deploy that changes them. Defaults to
	// Owner (in handlers and in a service: the inbox's Service).
	Service string
	// SharesWith names services whose rows count as this one's: Cancel removes their timers, and the relay applies its
	// own settings to their messages. After a rename, list the former name. Defaults to none.
	SharesWith []string
	// OptionalTopics names the topics that may lack a reader. Their events are dropped if no queue takes them, even if a
	// reader is only late. A name that ends in "*" covers all topics with that prefix. Defaults to none: each event
	// waits for a queue.
	OptionalTopics []string
	// AllowUnread names topics or queues whose messages may wait without a consumer, as for a nightly job. Services
	// that share a relay need the same list. Defaults to none: sekali status reports such a queue after a minute.
	AllowUnread []string
	// UnroutableWait is how long a message that no queue takes counts as waiting. After that it counts as set aside, so that
	// operators can list and discard it. Either way, it leaves by itself once a queue takes it. If this is negative, it
	// counts as set aside at once. Defaults to 10 min.
	UnroutableWait time.Duration
	// KeepSent keeps sent messages for so long, so that they can be replayed after a restore or the loss of a broker. It
	// also derives default event IDs and call keys from the claim, so a handler's second message of one topic and type
	// needs an event_id. Outside a claim and in observe mode, IDs are not derived. Set it in producers and consumers, see
	// docs/operations/recovery.md.
	//
	// Of the writer's and the relay's setting, the longer counts. Delayed
	// retries, replayed messages and replies to a reply address are not kept. Dropped events of OptionalTopics are
	// kept, and those set aside once they are sent. If sekali_sent is missing or refuses rows, the relay stops after one
	// page until it can keep that page. Defaults to 0: sent messages are not kept.
	KeepSent time.Duration
}

// Hooks observe the messages of an outbox, for traces and metrics. Each one defaults to nil. They must
// not block, and must be safe for concurrent use.
type Hooks struct {
	// Write gets a copy of each message before it is written, and can add metadata to it. Its context is
	// that of the handler, or the one that a producer gave the message.
	Write func(topic string, msg *message.Message)
	// Publish gets the messages that the relay is about to send, and can add metadata to them. The func
	// that it returns is called with one error for each: nil means that the broker has it.
	Publish func(topics []string, msgs []*message.Message) (done func(errs []error))
}

// Outbox keeps messages until they are sent. It is safe for concurrent use.
type Outbox struct {
	linkedParts

	db      *sqldb.DB
	link    *recovery.Link
	config  Config
	woken   chan struct{} // has a place for one signal to the relay
	sent    atomic.Int64
	name    string // of the database, see Tx.checkDatabase
	owner   owner
	sends   outboxlink.Sends
	written atomic.Pointer[outboxlink.TopicSet] // see outboxlink.Parts

	optional outboxlink.OptionalTopics
	tookOver atomic.Bool
	progress stall.Meter            // of the relay
	sender   atomic.Pointer[sender] // of the latest Relay; nil before the first

	published atomic.Bool // this process may have committed a message since a relay of it last stopped

	maxPacket int // MySQL's limit for a statement

	refusing atomic.Bool         // the last probe found a table unwritable
	warned   once.Set[[2]string] // see warnOnce
}

// linkedParts is embedded under a name that is not exported.
type linkedParts = outboxlink.Link

// warnOnce logs a text the first time that it comes with a subject.
func (o *Outbox) warnOnce(ctx context.Context, subject, text string, args ...any) {
	if o.warned.First([2]string{subject, text}) {
		o.config.Logger.WarnContext(ctx, text, args...)
	}
}

var _ stack.Outbox = (*Outbox)(nil)

// Open returns the outbox in db, which is PostgreSQL, MySQL, MariaDB or SQLite. It must be the
// database of the inbox, because a handler writes to both in one transaction. With pgxinbox, make db
// with stdlib.OpenDBFromPool.
//
// Open creates no table, see Migrate. ctx limits only the check of the database. The caller keeps db
// and closes it.
func Open(ctx context.Context, db *sql.DB, c Config) (*Outbox, error) {
	const op = "open outbox"
	c.Logger = secret.Logger(c.Logger)
	c.UnroutableWait = cmp.Or(c.UnroutableWait, unroutableWait)
	if err := checkOptional(c.OptionalTopics); err != nil {
		return nil, driver.ConfigErrorf(op, "%w", err)
	}
	found, err := migrations.Open(ctx, db, "sekali_outbox")
	switch {
	case errors.Is(err, sqldb.ErrNoTable):
		fix := advice.CreateTables("call outbox.Migrate, or run the statements of outbox.Schema with your " +
			"migration tool")
		return nil, driver.ConfigErrorf(op, "%w", advice.Errorf("%w: %s", sqldb.ErrNoOutboxTable, fix))
	case err != nil:
		return nil, fmt.Errorf("%s: %w", op, err)
	case found.Loss != "" && !c.AllowLossOnCrash:
		return nil, driver.ConfigErrorf(op, "%s, so a crash can lose messages: change it, or set AllowLossOnCrash", found.Loss)
	}
	if err := found.CheckDriver(ctx, db, c.Logger); err != nil {
		return nil, fmt.Errorf("%s: %w", op, err)
	}
	o := &Outbox{db: found, config: c, woken: make(chan struct{}, 1), maxPacket: math.MaxInt}
	o.sends.Allowed = c.AllowUnread
	o.optional = c.OptionalTopics
	if err := o.checkWritable(ctx, op); err != nil {
		return nil, err
	}
	if err := o.openOwner(ctx, op); err != nil {
		return nil, err
	}
	if _, err := o.Aside(ctx, 0, 1); err != nil { // the tables were made by another release, or not all of them
		return nil, driver.ConfigErrorf(op, "%w", err)
	}
	err = found.ReadAlone(ctx, func(q *sqldb.Tx) {
		q.One([]any{&o.name}, selectName)
		if q.MySQL() {
			q.One([]any{&o.maxPacket}, "SELECT @@max_allowed_packet")
		}
	})
	if err == nil && o.name == "" {
		err = o.nameEmptyDatabase(ctx)
	}
	if err != nil {
		return nil, driver.ConfigErrorf(op, "%w", err)
	}
	if err := o.openRecovery(ctx, db); err != nil {
		return nil, err
	}
	o.linkedParts = outboxlink.To(&outboxlink.Parts{
		Recovery: o.link, Sends: &o.sends, Written: &o.written,
		TookOver: &o.tookOver, Setbacks: o.setbacks, Refusals: join.RefusalsOf(db),
		Bounded: &outboxlink.Bounded{Waiting: o.waitingUpTo, Timers: o.timersUpTo, Unsent: o.unsentAmong},
		Later:   laterRows{o}, Optional: o.optional, RefusedTopic: o.refusedTopic,
		Unrouted: o.unroutedTopics, Refused: o.listRefused, EraseCaused: o.eraseCaused,
		PublishAsIs: o.publishAsIs, CountParked: o.countParked,
	})
	return o, nil
}

// openRecovery needs the tables only for KeepSent.
func (o *Outbox) openRecovery(ctx context.Context, db *sql.DB) error {
	c := o.config
	if c.KeepSent < 0 || c.KeepSent > 0 && c.KeepSent < time.Second {
		return driver.ConfigErrorf("open outbox", "KeepSent is %s: set it to more than the age of your oldest backup", c.KeepSent)
	}

	o.link = &recovery.Link{
		Keep: c.KeepSent, Owner: c.Owner, Database: o.name, Pool: db, Outbox: o.db, MySQL: o.db.MySQL(), Logger: c.Logger,
		Environment: environment.NewWatch(o.db, c.Logger),
	}
	if o.link.On() {
		return o.checkKeeps(ctx)
	}
	return nil
}

//go:embed schema
var schema embed.FS

var migrations = sqldb.NewTables("outbox", schema, nil)

// Migrate creates or upgrades the tables that Open needs. It is safe to call from several
// processes at once, and at every start.
func Migrate(ctx context.Context, db *sql.DB) error {
	if err := migrations.Migrate(ctx, db); err != nil {
		return fmt.Errorf("migrate outbox: %w", err)
	}
	return nil
}

// Schema returns the statements that create the tables. Paste them into any migration tool. The
// dialect is "postgres", "mysql" (also for MariaDB) or "sqlite".
func Schema(dialect string) (string, error) {
	text, err := migrations.Text(dialect)
	if err != nil {
		return "", driver.ConfigErrorf("schema of outbox", "%w", err)
	}
	return text, nil
}
