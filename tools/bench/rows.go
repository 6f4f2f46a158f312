package main

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"time"
)

// system consumes until ctx ends.
type system struct {
	name   string
	peer   string       // the system that its rate is divided by
	floor  string       // a second such system, which it should far exceed
	rivals []string     // the same job on other libraries
	label  string       // of a rival, in the figures of its row
	store  string       // the key in stores
	mySQL  bool         // its server is MySQL in place of MariaDB
	broker *otherBroker // nil for RabbitMQ
	needs  string       // the folder or file that a commit must have for it; empty for that of its broker
	run    func(ctx context.Context, w work) error

	fast    bool // its turns are longer, so that they have several full batches
	slow    bool // it gets fewer messages, or its measurement would be too long
	oneLoop bool // it handles one message at a time
	rows    int  // of the table that a write-back changes; otherwise, each message has its own row
	events  bool // it publishes one for each message, and its turn lasts until they are relayed
	apart   int  // with ordering, the distance of a group's events in the queue
	lanes   int  // the messages have so many customers, in turn
	ahead   int  // messages that it takes from the broker before it handles them
	fails   failing

	killed  bool          // another process has consumed its queue before it, and was killed
	workers int           // replaces the default concurrency
	trip    time.Duration // added to each round trip to the database, in place of -trip
	far     bool          // RabbitMQ has that latency, too
}

// otherBroker is a broker other than RabbitMQ.
type otherBroker struct {
	folder string // of its transport
	url    func(testing.TB) string
	queue  func(testing.TB) string // creates the queue; nil if fill does
	fill   func(ctx context.Context, w work, messages int) error
}

// requirement returns the folder or file without which a commit cannot run the system.
func (s system) requirement() string {
	if s.broker == nil {
		return cmp.Or(s.needs, "router/rabbit")
	}
	return s.broker.folder
}

// peers returns the names of the systems that its rate is divided by. A name may be empty.
func (s system) peers() []string { return append([]string{s.peer, s.floor}, s.rivals...) }

// labelOf returns how the figures of this row name one of its peers.
func (s system) labelOf(peer string) string {
	if peer == s.peer && systemNamed(peer).byHand() {
		return handWritten
	}
	return cmp.Or(systemNamed(peer).label, strings.TrimPrefix(peer, s.name+" "))
}

// The labels of the figures of a row's peers.
const (
	handWritten = "by hand"
	riverLabel  = "River"
	dbosLabel   = "DBOS"
)

// turnSize adapts the messages of a turn to the system's speed.
func (s system) turnSize(messages int) int {
	switch {
	case s.fast:
		return max(6*messages, 2*batchPrefetch)
	case s.waitsForEachTrip():
		return messages / 4
	case s.slow:
		return messages / 2
	default:
		return messages
	}
}

// waitsForEachTrip reports whether latency sets the system's rate. That rate is steady, so fewer turns suffice.
func (s system) waitsForEachTrip() bool { return s.oneLoop && s.trip > 0 && !s.far }

// byHand reports whether the system runs without Sekali.
func (s system) byHand() bool {
	return strings.Contains(s.name, "by hand") || strings.HasPrefix(s.name, "limit:")
}

// The keys of stores.
const (
	onPgx     = "pgxinbox"
	onPQ      = "pginbox"
	onStdlib  = "pginbox-pgx"
	onMariaDB = "mysqlinbox"
)

// distant ends the names of the systems that withDistant adds.
const distant = " at 1 ms"

// withDistant returns the systems, and a copy of each that has a concurrency of 1 and a database 1 ms away.
func withDistant(local ...system) []system {
	all := slices.Clone(local)
	for _, s := range local {
		s.name += distant
		if s.peer != "" {
			s.peer += distant
		}
		s.oneLoop = true
		s.trip = time.Millisecond
		all = append(all, s)
	}

	return all
}

// concurrent is in the names of the systems that concurrentCopies returns.
const concurrent = ", 8 at once"

// concurrentCopies returns a copy of each named row and of its peer, with a concurrency of 8 and a database 1 ms away.
func concurrentCopies(rows ...string) (copies []system) {
	for _, s := range pathsWithPeers {
		if !slices.Contains(rows, strings.TrimSuffix(s.name, " "+handWritten)) {
			continue
		}

		s.name += concurrent + distant
		if s.peer != "" {
			s.peer += concurrent + distant
		}
		s.workers = 8
		s.trip = time.Millisecond
		copies = append(copies, s)
	}

	return copies
}

// The rows of the README's programs.
const (
	readmeRow = "lib/pq"
	eventRow  = "event, lib/pq"
	attachRow = "Attach, lib/pq"
)

// systems are all rows and their peers. Other files add those that not every commit can build.
var systems = slices.Concat(
	withDistant(pathsWithPeers...), concurrentCopies(readmeRow, eventRow), furtherRows, writeBackRows(), shapeRows(),
)

// pathsWithPeers are measured without latency and at 1 ms. The rows of package service have the README's settings.
var pathsWithPeers = []system{
	{name: "pgx", peer: "pgx by hand", store: onPgx, run: app{}.run},
	{name: "pgx by hand", store: onPgx, run: byHand(withClaim)},
	{name: "lib/pq", peer: "lib/pq by hand", store: onPQ, run: app{}.run},
	{name: "lib/pq by hand", store: onPQ, run: byHandSQL(update)},
	{name: "MariaDB", peer: "MariaDB by hand", store: onMariaDB, run: app{}.run},
	{name: "MariaDB by hand", store: onMariaDB, run: byHandSQL(update)},
	{name: "MySQL", peer: "MySQL by hand", store: onMariaDB, mySQL: true, run: app{}.run},
	{name: "MySQL by hand", store: onMariaDB, mySQL: true, run: byHandSQL(update)},
	{name: "event, pgx", peer: "event, pgx by hand", store: onPgx, events: true, run: app{event: true}.run},
	{name: "event, pgx by hand", store: onPgx, events: true, run: eventsByHand},
	{name: "event, lib/pq", peer: "event, lib/pq by hand", store: onPQ, events: true, run: app{event: true}.run},
	{name: "event, lib/pq by hand", store: onPQ, events: true, run: eventsByHandSQL},
	{name: "ordered, pgx", peer: "ordered, pgx by hand", store: onPgx, apart: 100, run: app{ordered: true}.run},
	{name: "ordered, pgx by hand", store: onPgx, apart: 100, run: orderedByHand},
	{name: "ordered, lib/pq", peer: "ordered, lib/pq by hand", store: onPQ, apart: 100, run: app{ordered: true}.run},
	{name: "ordered, lib/pq by hand", store: onPQ, apart: 100, run: orderedByHandSQL},
	{name: "lanes", peer: "lanes, a loop by hand", store: onPQ, needs: laneRules, slow: true, lanes: 100, run: app{lanes: true}.run},
	{name: "lanes, a loop by hand", store: onPQ, slow: true, lanes: 100, oneLoop: true, run: byHandSQL(update)},
	{name: "batches", peer: "batches by hand", store: onPgx, fast: true, run: app{batches: true}.run},
	{name: "batches by hand", store: onPgx, fast: true, run: batchesByHand},
	{name: "ActiveMQ", peer: "ActiveMQ by hand", store: onPgx, broker: activeMQ, run: app{}.run},
	{name: "ActiveMQ by hand", store: onPgx, broker: activeMQ, run: byHandStomp},
}

// laneRules is the file that implements service.Options.Lane.
const laneRules = "router/service/lanes.go"

// furtherRows run only if -only names them.
var furtherRows = []system{
	{name: "pgx through database/sql", peer: "pgx through database/sql by hand", store: onStdlib, run: app{}.run},
	{name: "pgx through database/sql by hand", store: onStdlib, run: byHandSQL(update)},
	{name: "two statements, pgx", peer: "two statements, pgx by hand", store: onPgx, run: app{records: true}.run},
	{name: "two statements, pgx by hand", store: onPgx, run: byHand(withClaimAndRecord)},
	{name: "two statements, lib/pq", peer: "two statements, lib/pq by hand", store: onPQ, run: app{records: true}.run},
	{name: "two statements, lib/pq by hand", store: onPQ, run: byHandSQL(update, record)},
	{name: "two statements, MariaDB", peer: "two statements, MariaDB by hand", store: onMariaDB, run: app{records: true}.run},
	{name: "two statements, MariaDB by hand", store: onMariaDB, run: byHandSQL(update, record)},
	{name: "event, MariaDB", peer: "event, MariaDB by hand", store: onMariaDB, events: true, run: app{event: true}.run},
	{name: "event, MariaDB by hand", store: onMariaDB, events: true, run: eventsByHandSQL},
	{name: "ordered, MariaDB", peer: "ordered, MariaDB by hand", store: onMariaDB, apart: 100, run: app{ordered: true}.run},
	{name: "ordered, MariaDB by hand", store: onMariaDB, apart: 100, run: orderedByHandSQL},

	{name: "limit: pipelined by hand", peer: "pgx by hand", store: onPgx, run: byHand(pipelined)},
	{name: "limit: no claim", peer: "pgx by hand", store: onPgx, run: byHand(withoutClaim)},

	{name: "ordered, adjacent", peer: "pgx", store: onPgx, apart: 1, run: app{ordered: true}.run},
	{name: "ordered, 10,000 held", peer: "ordered, pgx", store: onPgx, apart: 100, run: app{ordered: true, held: 10_000}.run},
	{name: "queued writes", peer: "pgx", store: onPgx, run: app{queues: true}.run},
	{name: "metrics and traces", peer: "pgx", store: onPgx, run: app{observed: true}.run},
	{name: "failures in batches", peer: "batches", store: onPgx, fast: true, fails: 1000, run: app{batches: true}.run},
	{name: "named failures in batches", peer: "batches", store: onPgx, fast: true, fails: 1000, run: app{batches: true, names: true}.run},
	{
		name: "100 lanes", peer: "100 lanes, loop by hand", store: onPQ, needs: laneRules, slow: true, lanes: 100, workers: 8,
		trip: time.Millisecond, far: true, run: app{lanes: true}.run,
	},
	{
		name: "100 lanes, loop by hand", store: onPQ, slow: true, lanes: 100, oneLoop: true,
		trip: time.Millisecond, far: true, run: byHandSQL(update),
	},
}
