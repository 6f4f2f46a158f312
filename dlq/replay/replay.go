package replay

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	replayer "github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// ErrRefused means that a replay has sent nothing, because it could double an effect. The error names the fix as a flag
// of the CLI: Options and Config have a field for each.
var ErrRefused = replayer.ErrRefused

// startTimeout limits the wait for a broker or a database at the start.
const startTimeout = 30 * time.Second

// Migrate creates or upgrades the tables of KeepSent. It is safe to call from several processes at once, and at every start.
func Migrate(ctx context.Context, db *sql.DB) error {
	if err := recovery.Tables.Migrate(ctx, db); err != nil {
		return fmt.Errorf("migrate replay: %w", err)
	}

	return nil
}

// Schema returns the statements that create the tables. The dialect is "postgres", "mysql" (also for MariaDB) or "sqlite".
func Schema(dialect string) (string, error) { return recovery.Tables.Schema(dialect) }

// Service is the database of a producer or consumer.
type Service struct {
	// Name must be unique.
	Name string
	// DB has its outbox, calls, ordering and dead letters, as far as it uses them. Required.
	DB *sql.DB
	// Inbox has its consumers. Defaults to none.
	Inbox *inbox.Inbox
}

// Config says what is compared. The zero value compares all consumers.
type Config struct {
	// Service and Consumer choose consumers by name. Defaults to all.
	Service, Consumer string
	// Topics of the Consumer. Defaults to those that it has declared with KeepSent.
	Topics []string
	// From names services whose messages count, whatever broker they went to. Defaults to all services, each with what it
	// sent to the consumer's broker.
	From []string
	// Since is the beginning of the period. Defaults to the cutoff of the consumer's last purge, or else to its first
	// registration.
	Since time.Time
	// Until is the end of the period. Defaults to now.
	Until time.Time
	// Grace is how long a running consumer may hold a message without a trace. Defaults to 2 min.
	Grace time.Duration
	// Peek is how many messages of a stopped consumer's queue are read and returned, to tell those that a crash has
	// requeued from lost ones. That counts towards their delivery limit. It needs Broker. Defaults to none.
	Peek int
	// Broker counts the queues, and takes the replay to a consumer without KeepSent. Defaults to none: more messages
	// count as possibly queued.
	Broker broker.Broker
	// Letters is a table of dead letters in a database that is no Service's. Defaults to none.
	Letters *dlq.Letters
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

// Options of Replay.
type Options struct {
	// DryRun checks and counts, and sends nothing. Defaults to false.
	DryRun bool
	// OnlyMissing leaves out what may still be queued. Defaults to false: its copies are duplicates.
	OnlyMissing bool
	// Rate limits the messages per second. Defaults to no limit.
	Rate float64
	// Intact declares that the consumers' databases were not restored. Defaults to false.
	Intact bool
	// Force accepts that claims may be purged, and that handlers ran without KeepSent. Defaults to false.
	Force bool
}

// Missing is a message that a consumer does not have, and that is in none of its queues.
type Missing struct {
	// Service and Consumer that lack it, and the Producer that keeps it.
	Service, Consumer, Producer string
	Topic, EventID              string
	// Key in its stored form. It is empty if only the consumer can tell it.
	Key    string
	SentAt time.Time
}

// Result for one consumer.
type Result struct {
	Service, Consumer string
	// Sent is how many messages were compared.
	Sent int64
	// Missing of them. It is more than were listed if some cannot be told from those in a dead letter queue.
	Missing int64
	// Undecided may be queued, wait for a retry, or have lost their claims in a purge.
	Undecided int64
	// Split were committed without all of their writes. No replay repairs them.
	Split int64
	// Replayed is how many Replay has sent. In a dry run, it would send them.
	Replayed int64
	// Notes say what could not be compared or decided, and why.
	Notes []string
}

// Reconcile compares what the services have sent with what their consumers have. each gets the missing messages, and may
// be nil. If a database or the broker is unreachable, it returns the other results and an error.
func Reconcile(ctx context.Context, c Config, each func(Missing) error, services ...Service) ([]Result, error) {
	system, err := c.open(ctx, services)
	if err != nil {
		return nil, fmt.Errorf("reconcile: %w", err)
	}

	r, err := reconcile.Run(ctx, system, c.selection(), func(m reconcile.MissingMessage) error {
		if each == nil {
			return nil
		}
		return each(Missing{m.Database, m.Consumer, m.Producer, m.Topic, m.EventID, m.Key, m.SentAt})
	})
	c.warnUnread(ctx, r.Producers)

	var all []Result
	for _, one := range r.Consumers {
		all = append(all, resultOf(one, 0))
	}
	for _, u := range r.Unknown {
		err = errors.Join(err, u)
	}
	if err != nil {
		return all, fmt.Errorf("reconcile: %w", err)
	}

	return all, nil
}

// Replay sends each chosen consumer what it has not accounted for, to its queue only, and in the order of sending. It
// checks all consumers first, see ErrRefused. It waits while it is 5,000 messages ahead of a consumer, and logs that.
// After an error or a crash, call it again.
func Replay(ctx context.Context, c Config, o Options, n dlq.Note, services ...Service) ([]Result, error) {
	system, err := c.open(ctx, services)
	if err != nil {
		return nil, fmt.Errorf("replay: %w", err)
	}

	config := replayer.Config{Note: n, DryRun: o.DryRun, OnlyMissing: o.OnlyMissing, Rate: o.Rate, Intact: o.Intact, Force: o.Force}
	if c.Broker != nil {
		config.Queues = c.Broker.ToQueues()
	}
	var said string
	config.Progress = func(p replayer.Progress) {
		waiting := p.Waiting.String()
		if waiting != "" && waiting != said {
			secret.Logger(c.Logger).WarnContext(ctx, "replay waits: "+waiting)
		}
		said = waiting
	}

	r, err := replayer.Run(ctx, system, c.selection(), config)
	c.warnUnread(ctx, r.Producers)

	var all []Result
	for _, one := range r.Consumers {
		if o.DryRun {
			one.Replayed = one.Planned
		}
		all = append(all, resultOf(one.Compared, one.Replayed))
	}

	return all, err
}

func resultOf(c reconcile.Compared, replayed int64) Result {
	var notes []string
	for _, remark := range c.Remarks() {
		notes = append(notes, remark.String())
	}

	return Result{
		Service: c.Database, Consumer: c.Consumer, Sent: c.Sent, Missing: c.Missing + c.Unnamed, Split: c.Split,
		Undecided: c.Queued - c.Unnamed + c.Retrying + c.Purged, Replayed: replayed, Notes: notes,
	}
}

func (c Config) selection() reconcile.Selection {
	return reconcile.Selection{
		Database: c.Service, Consumer: c.Consumer, Topics: c.Topics, From: c.From, Since: c.Since, Until: c.Until,
		Grace: c.Grace, Peek: c.Peek,
	}
}

func (c Config) warnUnread(ctx context.Context, producers []reconcile.Producer) {
	for _, p := range producers {
		if len(p.Unread) > 0 {
			secret.Logger(c.Logger).WarnContext(ctx, "no consumer of the given services reads these topics", "service", p.Database, "topics", p.Unread)
		}
	}
}

// open finds the tables that each database has, so that none can be forgotten.
func (c Config) open(ctx context.Context, services []Service) (*system.System, error) {
	sys := system.New(c.Letters, startTimeout)
	if c.Broker != nil {
		sys.SetTransport(c.Broker)
	}

	names := make(map[string]bool)
	for _, s := range services {
		if s.DB == nil || s.Name == "" || names[s.Name] {
			return nil, fmt.Errorf("service %q: give each a DB and a Name of its own", s.Name)
		}
		names[s.Name] = true

		d, err := c.database(ctx, s)
		if err == nil {
			err = c.addLetters(ctx, sys, s, services)
		}
		if err != nil {
			sys.AddUnknown(system.PartDatabase, s.Name, err)
		} else {
			sys.AddDatabase(d)
		}
	}

	return sys, nil
}

// addLetters opens the table of a service. It knows all inboxes, so that the first can replace Config.Letters.
func (c Config) addLetters(ctx context.Context, sys *system.System, s Service, all []Service) error {
	config := dlq.Config{Inboxes: map[string]*inbox.Inbox{}, AllowLossOnCrash: true, AllowReadOnly: true, Logger: secret.Logger(c.Logger)}
	for _, other := range all {
		if other.Inbox != nil {
			config.Inboxes[other.Name] = other.Inbox
		}
	}
	letters, err := dlq.Open(ctx, s.DB, config)
	if err != nil {
		return system.UnlessAbsent(ctx, s.DB, err, sqldb.ErrNoLettersTable, "dlq", "sekali_dead_letters")
	}

	if sys.Letters == nil {
		sys.SetStandIn(letters)
	}
	sys.AddTable(s.Name, letters)

	return nil
}

func (c Config) database(ctx context.Context, s Service) (d system.Stores, err error) {
	d = system.Stores{Name: s.Name, Inbox: s.Inbox, Pool: s.DB}

	box, err := outbox.Open(ctx, s.DB, outbox.Config{AllowLossOnCrash: true, AllowReadOnly: true, Logger: secret.Logger(c.Logger)})
	if err == nil {
		d.Outbox = box
	} else if err = system.UnlessAbsent(ctx, s.DB, err, sqldb.ErrNoOutboxTable, "outbox", "sekali_outbox"); err != nil {
		return d, err
	}
	d.Calls, err = calls.Open(ctx, s.DB)
	if err = system.UnlessAbsent(ctx, s.DB, err, sqldb.ErrNoCallsTable, "calls", "sekali_calls"); err != nil {
		return d, err
	}
	d.Order, err = order.Open(ctx, s.DB)

	return d, system.UnlessAbsent(ctx, s.DB, err, sqldb.ErrNoOrderTable, "order", "sekali_order_held")
}
