package main

import (
	"cmp"
	"context"
	"strings"
	"testing"
)

// system consumes until ctx ends.
type system struct {
	name   string
	peer   string       // the system that its rate is divided by
	floor  string       // a second such system, which it should far exceed
	store  string       // the key in stores
	broker *otherBroker // nil for RabbitMQ
	folder string       // of its transport on RabbitMQ; empty for package rabbit
	run    func(ctx context.Context, w work) error

	fast    bool // it gets more messages, or its measurement would be too short
	slow    bool // it gets fewer messages, or its measurement would be too long
	oneLoop bool // it handles one message at a time
	rows    int  // of the table that a write-back changes; otherwise, each message has its own row
	relays  bool // it sends its events; otherwise, another process has the lease of the relay
	apart   int  // with ordering, the distance of a group's events in the queue
	fails   failing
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

// systems are the rows of docs/design/performance.md, in its order. Those of package service have the default settings.
var systems = append([]system{
	{name: "pgx", peer: "pgx by hand", store: onPgx, run: app{}.run},
	{name: "pgx by hand", store: onPgx, run: byHand(withClaim)},
	{name: "pgx with an event", peer: "pgx with an event by hand", store: onPgx, run: app{event: true}.run},
	{name: "pgx with an event by hand", store: onPgx, run: byHand(withClaimAndEvent)},
	{name: "lib/pq", peer: "lib/pq by hand", store: onPQ, run: app{}.run},
	{name: "lib/pq by hand", store: onPQ, run: byHandSQL(update)},
	{name: "pgx through database/sql", peer: "pgx through database/sql by hand", store: onStdlib, run: app{}.run},
	{name: "pgx through database/sql by hand", store: onStdlib, run: byHandSQL(update)},
	{name: "MariaDB", peer: "MariaDB by hand", store: onMariaDB, run: app{}.run},
	{name: "MariaDB by hand", store: onMariaDB, run: byHandSQL(update)},
	{name: "two statements, pgx", peer: "two statements, pgx by hand", store: onPgx, run: app{records: true}.run},
	{name: "two statements, pgx by hand", store: onPgx, run: byHand(withClaimAndRecord)},
	{name: "two statements, lib/pq", peer: "two statements, lib/pq by hand", store: onPQ, run: app{records: true}.run},
	{name: "two statements, lib/pq by hand", store: onPQ, run: byHandSQL(update, record)},
	{name: "two statements, MariaDB", peer: "two statements, MariaDB by hand", store: onMariaDB, run: app{records: true}.run},
	{name: "two statements, MariaDB by hand", store: onMariaDB, run: byHandSQL(update, record)},
	{name: "batches", peer: "batches by hand", store: onPgx, fast: true, run: app{batches: true}.run},
	{name: "batches by hand", store: onPgx, fast: true, run: batchesByHand},
	{name: "ActiveMQ", peer: "ActiveMQ by hand", store: onPgx, broker: activeMQ, run: app{}.run},
	{name: "ActiveMQ by hand", store: onPgx, broker: activeMQ, run: byHandStomp},

	{name: "limit: pipelined by hand", peer: "pgx by hand", store: onPgx, run: byHand(pipelined)},
	{name: "limit: no claim", peer: "pgx by hand", store: onPgx, run: byHand(withoutClaim)},

	{name: "ordered, adjacent", peer: "pgx", store: onPgx, apart: 1, run: app{ordered: true}.run},
	{name: "ordered, 100 apart", peer: "pgx", store: onPgx, apart: 100, run: app{ordered: true}.run},
	{name: "ordered, 10,000 held", peer: "ordered, 100 apart", store: onPgx, apart: 100, run: app{ordered: true, held: 10_000}.run},
	{name: "queued writes", peer: "pgx", store: onPgx, run: app{queues: true}.run},
	{name: "event and relay", peer: "pgx", store: onPgx, relays: true, run: app{event: true}.run},
	{name: "metrics and traces", peer: "pgx", store: onPgx, run: app{observed: true}.run},
	{name: "router.New", peer: "pgx", store: onPgx, run: onRouter(false)},
	{name: "failures in batches", peer: "batches", store: onPgx, fast: true, fails: 1000, run: app{batches: true}.run},
	{name: "named failures in batches", peer: "batches", store: onPgx, fast: true, fails: 1000, run: app{batches: true, names: true}.run},

	{name: "concurrency 1, pgx", peer: "concurrency 1, pgx by hand", store: onPgx, slow: true, oneLoop: true, run: app{}.run},
	{name: "concurrency 1, pgx by hand", store: onPgx, slow: true, oneLoop: true, run: byHand(withClaim)},
	{name: "concurrency 1, lib/pq", peer: "concurrency 1, lib/pq by hand", store: onPQ, slow: true, oneLoop: true, run: app{}.run},
	{name: "concurrency 1, lib/pq by hand", store: onPQ, slow: true, oneLoop: true, run: byHandSQL(update)},
	{name: "concurrency 1, MariaDB", peer: "concurrency 1, MariaDB by hand", store: onMariaDB, slow: true, oneLoop: true, run: app{}.run},
	{name: "concurrency 1, MariaDB by hand", store: onMariaDB, slow: true, oneLoop: true, run: byHandSQL(update)},
}, writeBackRows()...)
