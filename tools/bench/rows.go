package main

import (
	"cmp"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// system consumes until ctx ends.
type system struct {
	name   string
	peer   string       // the system that its rate is divided by
	floor  string       // a second such system, which it should far exceed
	store  string       // the key in stores
	mySQL  bool         // its server is MySQL in place of MariaDB
	broker *otherBroker // nil for RabbitMQ
	folder string       // of its transport on RabbitMQ; empty for package rabbit
	run    func(ctx context.Context, w work) error

	fast    bool // its turns are longer, so that they have several full batches
	slow    bool // it gets fewer messages, or its measurement would be too long
	oneLoop bool // it handles one message at a time
	rows    int  // of the table that a write-back changes; otherwise, each message has its own row
	events  bool // it publishes one for each message, and its turn lasts until they are relayed
	apart   int  // with ordering, the distance of a group's events in the queue
	lanes   int  // the messages have so many customers, in turn
	fails   failing

	workers int           // replaces the default concurrency
	latency time.Duration // of each round trip to the database and to RabbitMQ, in place of -trip
}

// otherBroker is a broker other than RabbitMQ.
type otherBroker struct {
	folder string // of its transport
	url    func(testing.TB) string
	queue  func(testing.TB) string // creates the queue; nil if fill does
	fill   func(ctx context.Context, w work, messages int) error
}

// transport returns the folder of the system's transport.
func (s system) transport() string {
	if s.broker == nil {
		return cmp.Or(s.folder, "router/rabbit")
	}
	return s.broker.folder
}

// peers returns the names of the systems that its rate is divided by. A name may be empty.
func (s system) peers() []string { return []string{s.peer, s.floor} }

// turnSize adapts the messages of a turn to the system's speed.
func (s system) turnSize(messages int) int {
	switch {
	case s.fast:
		return max(6*messages, 2*rabbit.BatchPrefetch)
	case s.slow:
		return messages / 2
	default:
		return messages
	}
}

// byHand reports whether the system runs without Sekali.
func (s system) byHand() bool {
	return strings.HasSuffix(s.name, "by hand") || strings.HasPrefix(s.name, "limit:")
}

// The keys of stores.
const (
	onPgx     = "pgxinbox"
	onPQ      = "pginbox"
	onStdlib  = "pginbox-pgx"
	onMariaDB = "mysqlinbox"
)

// mainRows matches the rows that run by default.
const mainRows = `^(concurrency 1, )?(pgx|lib/pq|MariaDB|MySQL)$|^(event|ordered), (pgx|lib/pq)$|^batches$|^conversion$|^stored retries|^100 lanes$`

// systems are the rows of docs/design/performance.md, in its order. Those of package service have the default settings.
var systems = append([]system{
	{name: "pgx", peer: "pgx by hand", store: onPgx, run: app{}.run},
	{name: "pgx by hand", store: onPgx, run: byHand(withClaim)},
	{name: "lib/pq", peer: "lib/pq by hand", store: onPQ, run: app{}.run},
	{name: "lib/pq by hand", store: onPQ, run: byHandSQL(update)},
	{name: "pgx through database/sql", peer: "pgx through database/sql by hand", store: onStdlib, run: app{}.run},
	{name: "pgx through database/sql by hand", store: onStdlib, run: byHandSQL(update)},
	{name: "MariaDB", peer: "MariaDB by hand", store: onMariaDB, run: app{}.run},
	{name: "MariaDB by hand", store: onMariaDB, run: byHandSQL(update)},
	{name: "MySQL", peer: "MySQL by hand", store: onMariaDB, mySQL: true, run: app{}.run},
	{name: "MySQL by hand", store: onMariaDB, mySQL: true, run: byHandSQL(update)},
	{name: "two statements, pgx", peer: "two statements, pgx by hand", store: onPgx, run: app{records: true}.run},
	{name: "two statements, pgx by hand", store: onPgx, run: byHand(withClaimAndRecord)},
	{name: "two statements, lib/pq", peer: "two statements, lib/pq by hand", store: onPQ, run: app{records: true}.run},
	{name: "two statements, lib/pq by hand", store: onPQ, run: byHandSQL(update, record)},
	{name: "two statements, MariaDB", peer: "two statements, MariaDB by hand", store: onMariaDB, run: app{records: true}.run},
	{name: "two statements, MariaDB by hand", store: onMariaDB, run: byHandSQL(update, record)},
	{name: "event, pgx", peer: "event, pgx by hand", store: onPgx, events: true, run: app{event: true}.run},
	{name: "event, pgx by hand", store: onPgx, events: true, run: eventsByHand},
	{name: "event, lib/pq", peer: "event, lib/pq by hand", store: onPQ, events: true, run: app{event: true}.run},
	{name: "event, lib/pq by hand", store: onPQ, events: true, run: eventsByHandSQL},
	{name: "event, MariaDB", peer: "event, MariaDB by hand", store: onMariaDB, events: true, run: app{event: true}.run},
	{name: "event, MariaDB by hand", store: onMariaDB, events: true, run: eventsByHandSQL},
	{name: "ordered, pgx", peer: "ordered, pgx by hand", store: onPgx, apart: 100, run: app{ordered: true}.run},
	{name: "ordered, pgx by hand", store: onPgx, apart: 100, run: orderedByHand},
	{name: "ordered, lib/pq", peer: "ordered, lib/pq by hand", store: onPQ, apart: 100, run: app{ordered: true}.run},
	{name: "ordered, lib/pq by hand", store: onPQ, apart: 100, run: orderedByHandSQL},
	{name: "ordered, MariaDB", peer: "ordered, MariaDB by hand", store: onMariaDB, apart: 100, run: app{ordered: true}.run},
	{name: "ordered, MariaDB by hand", store: onMariaDB, apart: 100, run: orderedByHandSQL},
	{name: "batches", peer: "batches by hand", store: onPgx, fast: true, run: app{batches: true}.run},
	{name: "batches by hand", store: onPgx, fast: true, run: batchesByHand},
	{name: "ActiveMQ", peer: "ActiveMQ by hand", store: onPgx, broker: activeMQ, run: app{}.run},
	{name: "ActiveMQ by hand", store: onPgx, broker: activeMQ, run: byHandStomp},

	{name: "limit: pipelined by hand", peer: "pgx by hand", store: onPgx, run: byHand(pipelined)},
	{name: "limit: no claim", peer: "pgx by hand", store: onPgx, run: byHand(withoutClaim)},

	{name: "ordered, adjacent", peer: "pgx", store: onPgx, apart: 1, run: app{ordered: true}.run},
	{name: "ordered, 10,000 held", peer: "ordered, pgx", store: onPgx, apart: 100, run: app{ordered: true, held: 10_000}.run},
	{name: "queued writes", peer: "pgx", store: onPgx, run: app{queues: true}.run},
	{name: "metrics and traces", peer: "pgx", store: onPgx, run: app{observed: true}.run},
	{name: "router.New", peer: "pgx", store: onPgx, run: onRouter(false)},
	{name: "failures in batches", peer: "batches", store: onPgx, fast: true, fails: 1000, run: app{batches: true}.run},
	{name: "named failures in batches", peer: "batches", store: onPgx, fast: true, fails: 1000, run: app{batches: true, names: true}.run},
	{name: "stored retries", peer: "pgx", store: onPgx, run: app{stored: true}.run},
	{
		name: "stored retries, concurrency 1", peer: "concurrency 1, lib/pq", store: onPQ, slow: true, oneLoop: true,
		run: app{stored: true}.run,
	},
	{
		name: "100 lanes", peer: "100 lanes, loop by hand", store: onPQ, slow: true, lanes: 100, workers: 8, latency: time.Millisecond,
		run: app{stored: true, lanes: true}.run,
	},
	{name: "100 lanes, loop by hand", store: onPQ, slow: true, lanes: 100, oneLoop: true, latency: time.Millisecond, run: byHandSQL(update)},

	{name: "concurrency 1, pgx", peer: "concurrency 1, pgx by hand", store: onPgx, slow: true, oneLoop: true, run: app{}.run},
	{name: "concurrency 1, pgx by hand", store: onPgx, slow: true, oneLoop: true, run: byHand(withClaim)},
	{name: "concurrency 1, lib/pq", peer: "concurrency 1, lib/pq by hand", store: onPQ, slow: true, oneLoop: true, run: app{}.run},
	{name: "concurrency 1, lib/pq by hand", store: onPQ, slow: true, oneLoop: true, run: byHandSQL(update)},
	{name: "concurrency 1, MariaDB", peer: "concurrency 1, MariaDB by hand", store: onMariaDB, slow: true, oneLoop: true, run: app{}.run},
	{name: "concurrency 1, MariaDB by hand", store: onMariaDB, slow: true, oneLoop: true, run: byHandSQL(update)},
}, writeBackRows()...)
