package service

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/internal/assembly"
	"github.com/sekali-mq/sekali/router/internal/engine"
)

// App is one instance of a service.
type App struct {
	consoleLink

	config  Config
	inbox   *inbox.Inbox
	db      *sql.DB
	pool    *sql.DB // of our own tables
	outbox  *outbox.Outbox
	relayed stack.Outbox        // outbox, unless a test keeps its messages from the relay
	link    *recovery.Link      // of the outbox
	losses  *recovery.LossWatch // nil on SQLite and in servicetest
	letters *dlq.Letters
	ledger  *calls.Ledger
	order   *order.Store
	broker  broker.Broker    // with the table around the transport
	standby *history.Standby // reports refused writes until Run or Start
	closers []io.Closer

	// sizesPool reports that the user has left the size of pool to the service.
	sizesPool bool

	// transport is as its opener returned it. Use broker and config.Router in place of its Broker and Router.
	transport assembly.Transport

	releases *releases.Registry
	declared map[string]*declaredTypes // by consumer

	// routesByName is false if the user's Topics or broker choose the routing keys.
	routesByName bool
	// bindings say which topics reach which queues. They are from Router.Topics, which the transport removes from config.
	bindings *inprocess.Routes

	// Run finds what earlier releases of the service did not have.
	addedRoutes   []route
	addedBindings []string // of the shared queue

	// pendingConsumers belong to the handlers that the running call of RunHandlers has, or is going to start.
	pendingConsumers []string

	// takenOver has the former queue of each consumer that a Watermill application has from a program's own router.
	takenOver map[string]string

	// routes belongs to the start, and later to the one call of RunHandlers that adds a handler. Jobs call runningRoutes.
	routes    []route
	running   atomic.Pointer[[]route]
	endpoints []string // consumers of Idempotent
	once      onceConsumers
	refused   []error             // of handlers, for Run
	misread   once.Set[[3]string] // topics and types whose codec has warned

	life        atomic.Pointer[lifetime]       // nil before Run and Start
	builtEngine func() (*engine.Engine, error) // calls buildEngine once
	engine      atomic.Pointer[engine.Engine]  // nil before Run, and without handlers
}

// Open opens the inbox, the outbox, the calls and the dead letters in db. broker is [InProcess], or the URL of RabbitMQ
// (amqp), of ActiveMQ (stomp, see package activemq), or of a transport that the program imports, such as package
// artemis or kafka. Open does not connect to it yet. On every broker, retries and dead letters wait in db.
//
// # Copies of a database
//
// On PostgreSQL and MySQL, Open records which database, database server and broker the service uses. If the record shows
// that the database is a copy, the service starts, but withholds the work that was waiting in it until an operator runs
// "sekali environment". So does a running service whose database is replaced. docs/operations/copies.md has the rules.
//
// The first start with a [Config.Environment] also marks the database with that name, and a copy keeps the mark. Open checks
// the mark before it uses any broker. On a database that is marked "production":
//
//   - A service with the same Environment starts, as it must after a restore.
//   - A service with another Environment is refused, whatever its Name is.
//   - A service without an Environment is refused if its Name has had one before. Otherwise it starts, because it may be a
//     second service on production's database.
//
// Programs without package service ignore the mark. "sekali outbox relay --environment" checks it as Open does.
//
// A copy also has the registry of production's consumers, so the start depends on the copy's broker:
//
//   - A Watermill application, or a service without consumers, starts on any broker.
//   - On RabbitMQ, the service starts if the virtual host has the same name as in production.
//   - On another virtual host, or another kind of broker, the start is refused. The error has the command that moves
//     the consumer.
//   - On production's Kafka cluster with another group, the start is refused if production has read further than the
//     copy. Otherwise the service starts with a warning.
//   - On another Kafka cluster, the partitions stop with topic-recreated until you run "sekali offsets accept".
func Open(ctx context.Context, db inbox.Database, broker string, c Config) (*App, error) {
	return open(ctx, db, chooseByURL(broker), c)
}

// OpenOn is Open on any transport. Give the broker to no other App, and close it after this one. NoDeclare and RabbitMQ's
// settings in Config.Router are refused: configure the broker itself.
func OpenOn(ctx context.Context, db inbox.Database, b broker.Broker, c Config) (*App, error) {
	return open(ctx, db, chooseBroker(b), c)
}

func open(ctx context.Context, db inbox.Database, chosen choice, c Config) (*App, error) {
	a := &App{config: c.withDefaults(), pool: db.Pool, declared: make(map[string]*declaredTypes)}
	a.routesByName = len(chosen.addresses) > 0 && c.Router.Topics.RoutingKey == nil
	a.bindings = a.config.bindings()
	a.once.first = make(chan struct{}, 1)
	if db.OwnsPool {
		a.closers = append(a.closers, db.Pool)
	}
	a.sizesPool = db.SizesPool
	a.sizePool()

	defer sqldb.ShareReads(db.Pool)()

	err := c.check(db)
	if err == nil && c.Migrate {
		err = a.migrate(ctx, db)
	}
	if err == nil {
		err = sqldb.CheckParts(ctx, db.Pool, db.Table, db.Config.AllowReadOnly, sqldb.Parts...)
	}
	if err == nil {
		err = a.openTables(ctx, db)
	}
	if err == nil {
		err = a.declareEnvironment(ctx)
	}
	if err == nil {
		err = a.assemble(ctx, chosen.open)
	}
	if err == nil {
		err = a.arrive(ctx, chosen.addresses)
	}
	if err == nil {
		outboxlink.Of(a.outbox).Written.Store(new(outboxlink.TopicSet))
		a.losses = a.link.WatchLosses(a.config.Name, inboxlink.Of(a.inbox).Commits)
		a.linkConsole()
	}
	if err != nil {
		return nil, fmt.Errorf("open service: %w", secret.Error(errors.Join(err, a.Close())))
	}

	return a, nil
}

// Close releases what Open made, and the pool of a store's Connect. Call it after Run or Stop has returned. A pool of your
// own stays open: close it afterwards.
//
// Close first sends the events that endpoints and jobs have published since the stop, as [App.Stop] does. After a Start
// without Stop, or while an attached router runs, it stops the service, and waits up to 5 s for that. It waits as long for a
// Run whose context has ended.
//
// If a server has fallen silent, Close keeps the deadline of the stop: it returns about a second after Router.CloseTimeout.
func (a *App) Close() error {
	var errs []error
	shutdown := a.newShutdown()
	if l := a.life.Load(); l != nil {
		l.finished.Do(func() {
			a.awaitStop(l)
			if closed(l.stopping) {
				shutdown = l.shutdown.Afterwards()
			}
			errs = append(errs, shutdown.Do("the relay", func() error { return a.sendLastEvents(l) }))
		})
	}
	if a.closers != nil {
		a.endEndpoints(shutdown)
	}

	for _, closer := range slices.Backward(a.closers) {
		errs = append(errs, shutdown.Do("the connections", closer.Close))
	}
	a.closers = nil

	return errors.Join(errs...)
}

// DB returns the pool for your repositories. With the context of a handler or of InTx, their statements and
// transactions join that transaction, see [inbox.Inbox.DB]. With pgxinbox, every statement fails and names the alternative.
//
// A running handler holds one connection of the store's pool, and an idle handler holds none. A handler that uses
// [inbox.OnPool] needs a second connection, and so does each watermill-sql subscription on the same pool. If the pool is
// your own, keep its SetMaxOpenConns above the number of such handlers that run at once, or they wait for each other.
func (a *App) DB() *sql.DB { return a.db }

// InTx runs fn in one transaction, for HTTP handlers and jobs. With fn's context, repositories and
// [Topic.Publish] work as in a message handler. Nothing is deduplicated.
//
// Once fn runs, cancelling ctx does not stop it: only the Deadline of the store does. So the transaction can commit after
// the client of a request has given up.
//
// Inside a handler or another InTx, it is a savepoint, see [inbox.Inbox.InTx]. So one use case serves handlers and jobs.
func (a *App) InTx(ctx context.Context, fn func(ctx context.Context) error) error {
	a.registerRelease(ctx)
	return a.inbox.InTx(ctx, fn)
}

// InTxAt is InTx at an isolation level, see [inbox.Inbox.InTxAt].
func (a *App) InTxAt(ctx context.Context, level sql.IsolationLevel, fn func(ctx context.Context) error) error {
	a.registerRelease(ctx)
	return a.inbox.InTxAt(ctx, level, fn)
}

// Inbox returns the inbox, for lookups and changes of consumers.
func (a *App) Inbox() *inbox.Inbox { return a.inbox }

// Outbox returns the outbox, for scheduled messages and metrics.
func (a *App) Outbox() *outbox.Outbox { return a.outbox }

// Calls returns the ledger of calls.
func (a *App) Calls() *calls.Ledger { return a.ledger }

// Order returns the store of ordered consumers.
func (a *App) Order() *order.Store { return a.order }

// Letters returns the table of dead letters.
func (a *App) Letters() *dlq.Letters { return a.letters }

// unusable is a database/sql driver that says why there is no connection.
type unusable struct{ err error }

func (u unusable) Connect(context.Context) (driver.Conn, error) { return nil, u.err }
func (u unusable) Open(string) (driver.Conn, error)             { return nil, u.err }
func (u unusable) Driver() driver.Driver                        { return u }
