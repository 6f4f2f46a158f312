// Package sim is a deterministic simulation test of whole services. It has only tests, and needs no servers.
//
// Two services, each with one or two instances of the real service.App, run in a testing/synctest bubble. Their databases
// are SQLite files behind a simulated network. The broker and a payment provider are simulated. One seed decides the
// configuration, the workload, each latency and each fault.
//
//	endpoint or App.Once -> shop -+- placed --> billing - charge -> call to the provider - paid -> shop cancels the timer
//	                              |         `-> shop, in batches
//	                              +- posted --> billing, in order for each account
//	                              `- overdue -> shop, after a timer
//
// An operator redrives dead letters and resolves uncertain calls. In some seeds the broker loses its messages, or billing's
// database is restored from a backup, and the operator runs the recovery.
//
// faults_test.go lists all kinds of fault. A run of 300 or more seeds fails if one of them was never reached.
//
// # What it checks
//
// At all times:
//   - No effect is committed twice, and none comes from a transaction that was rolled back.
//   - A success of the endpoint or of App.Once describes what is committed.
//   - Ordered messages take effect in order.
//   - No timer fires early, or after it was cancelled.
//   - The provider charges no order twice, unless MayRepeat is set, and no order is paid without a charge.
//   - Without faults, no message is published twice.
//
// Within ten simulated minutes after the last fault:
//   - Each order has all its effects.
//   - No queued or held message, outbox row, open call or dead letter is left, and reconcile misses nothing.
//   - All instances are ready, except for circuit breakers that wait for a message to probe with.
//
// No goroutine may be left after the last process has ended.
//
// # Restore drills
//
// The files drill_*_test.go are a second scenario, with handlers as people write them. It restores one or two of three
// databases under traffic, and runs the recovery. No other fault is injected.
//
//	shop -+- placed ----> billing -+- invoiced -> ledger - booked -> billing
//	      |                        +- reserve --> billing
//	      |                        +- charge ---> call to the provider - paid -> billing, and in some seeds the shop
//	      |                        `- overdue --> billing, after a timer - reminded -> ledger
//	      `- confirmed -> billing needs the effect of placed, reserve or booked, and cancels the timer
//
// The seed chooses the traits in drill_plan_test.go: random IDs, sequences, the clock in events, messages that always
// fail, a writer without KeepSent, a release after the backup, rollbacks that use up numbers, charges that wait for
// a late retry, and backups that are seconds apart. When all has settled after the first run of recover, timers included,
// the services' own tables and the provider say which orders are wrong:
//   - Nothing is charged or applied twice, and no request got a 500.
//   - After exit status 0, no order that the shop has is wrong, or waits for a decision.
//   - After exit status 3, a problem names an event of each such order, or points to a list that has the order.
//   - If another service has the effect of a request that the shop has lost, at least a warning names the order. The
//     operator repeats the command if its summary asks for that.
//   - With repeatable handlers that declare StableReference, the status is 0. The exception is the loss of requests
//     when the shop has consumers, or billing is restored with it.
//
// Then new orders arrive, and the operator follows the printed steps until the exit status is 0. In the end, each billed
// order is paid once, with its own charge. That also holds in the seeds whose operator does not advance the sequences.
//
// The test prints how many seeds had each ending. A run of 300 or more seeds fails if an ending never occurred.
//
// # Health
//
// The files health_*_test.go are a third scenario. Each seed runs one episode of health_episodes_test.go under traffic:
// a routine, such as a rolling deploy, or an incident that lasts for minutes. Operators read the health as the console
// does, and as "sekali status" does. The customers and the services' own tables say which work is due:
//   - Whenever work has been due for five minutes, there is a problem. One has the kind that names the incident.
//     The exception is the time that instances need to learn of "sekali resume".
//   - Before an incident, and throughout rolling deploys, bursts and idle periods, the system is healthy.
//   - It is healthy again 30 s after a restart of 3 s, and 150 s after an incident's work is done.
//
// # Lanes
//
// The files lanes_*_test.go are a fourth scenario. Its broker gives each lane to one process at a time, as Kafka and
// Artemis do, and retries wait in a table. The handler reads a balance and may refuse a withdrawal, so its result depends
// on the order. The producer never stops.
//   - A message runs only after each earlier one of its lane has committed, was skipped, or is a dead letter (I20).
//   - Each committed balance equals a model's. Before any failure, one loop keeps the order of each partition.
//   - After the seed's setback, the table becomes empty, and no message is older than a second.
//
// The limits are on the simulated clock. A rebalance, deploy or kill while the lanes drain adds 30 s.
//
//	setback                                               messages a second   limit
//	one failed attempt of a busy key                      40                  30 s
//	30 bad messages in a row                              2                   2 min
//	all runs fail for 1 or 5 min, with default backoffs   1.4                 90 s
//	random faults of faults_test.go                       5                   3 min
//
// # Orders
//
// The files orders_*_test.go are a fifth scenario. The four events of each order arrive in a drawn order, with duplicates and
// the faults of faults_test.go, and an early one returns service.NotYet. Some payments are declined, always fail or never come,
// and a failure handler cancels their orders. Odd seeds use the broker of the lanes. Even seeds run on service.InProcess with an
// Exchange, where an audit with service.MatchAll gets each event, too.
//   - Each order's journal equals a model's: each handler and failure handler takes effect once, and after each commit, the
//     oldest event that is not early runs next.
//   - Within three minutes after the faults, only the events that wait for their time limit are left, even with a delay of an hour.
//   - No event is given up before its time, and none becomes a dead letter.
//   - The health has no problem, caveat or notice while events are pending.
//
// # What it cannot see
//
//   - The dead letters of lanes are not redriven, and Kafka's stored positions are not used.
//   - Health is checked with one incident at a time, and without unread topics.
//   - SQLite has one writer, so there are no row locks, deadlocks, isolation levels or commits out of ID order.
//   - The other stores and the real transports do not run.
//   - Goroutines switch only when they block, so a race between two statements of Go needs the race detector.
//   - All clocks agree. The goroutines of a killed process unwind, and package variables survive.
//   - Under faults, only billing is restored, and its handlers publish the same events when they run again.
//   - A drill's operator repairs no table, so a listed order is only checked for its payment and for double effects.
//   - The operator is careful: it resolves a call only after Call.Until.
//
// # Running and repeating seeds
//
//	go test ./internal/testing/sim                                                       # 12 seeds, 6 drills, 4 episodes, 4 setbacks, 2 markets
//	go test ./internal/testing/sim -tags long                                            # 300, 1,000, 100, 300 and 40
//	go test ./internal/testing/sim -run Invariants -v -sim.seed 301 -sim.seeds 500 -sim.counts
//	go test ./internal/testing/sim -run Invariants -v -sim.seed 7 -sim.seeds 1 -sim.trace
//	go test ./internal/testing/sim -run Truth -v -sim.seed 101 -sim.seeds 100            # only drills
//	go test ./internal/testing/sim -run Health -v -sim.seeds 19 -sim.counts              # each episode once
//	go test ./internal/testing/sim -run Lanes -v -sim.seeds 300 -sim.counts              # only lanes
//	go test ./internal/testing/sim -run Orders -v -sim.seeds 40 -sim.counts              # only orders
//
// A process uses one core, so give each core its own range. A failure prints the command that repeats it. In the trace,
// search for VIOLATION, FAULT and the order's ID.
//
// A seed belongs to one version of the code: one more statement shifts all later times and faults. So give each bug that
// a seed finds a test of its own.
//
// # Why a seed repeats its history
//
// The history of a seed is its operations, with their order and their simulated times. TestSeedsRepeatTheirHistory runs
// seeds of each scenario twice, and fails on any difference: 2 seeds of each, and 50 with the tag long.
//
//	go test ./internal/testing/sim -run SeedsRepeat/lanes -v -sim.seeds 200   # or faults, drills, health, orders
//
// A bubble simulates only the clock. If one event wakes two handlers, they race for the writers' queue of their process,
// and Go's runtime picks the winner: by preemption, by the random order of timers and of a select's cases, or by the
// order of the map in which a context keeps its children. Go has no way to seed these choices.
//
// So TestMain builds the tests again, with the edits of runtime_patch_test.go as an overlay for the runtime, and runs that
// program. Its goroutines run until they block, first in, first out, and the simulated time seeds the runtime's random
// choices. The garbage collector runs only between seeds. GOROOT is not changed; the edited files are in the directory
// sekali-sim of the user's cache. The first build compiles about 50 packages again, and later ones only link.
//
// The tests run on the stock runtime, where some seeds have several histories, in these cases:
//   - With -race or -cover, on 32-bit processors, or with a toolchain that the go command has downloaded.
//     TestSeedsRepeatTheirHistory is skipped.
//   - If the second build fails, as when a release of Go has changed an edited line. TestSeedsRepeatTheirHistory fails.
//
// The order of a map depends on Go's hash function, so a seed may have another history on another kind of processor.
// The seeds of one run share package variables and SQLite's connections. If a seed repeats alone, but differs in a range
// of seeds, look there first.
//
// # What it needs from Sekali
//
//   - Jitter comes from package jitter, and IDs from crypto/rand or package uuid. Each seed resets both.
//   - No decision depends on an address, on the real clock, or on what an earlier run has left in a package variable.
//   - No goroutine spins. None is preempted, and within an instant a select may pick the same ready case each time.
//   - A lock that is held during a request is a sqldb.Mutex or a channel. A wait for a sync.Mutex stops the bubble's
//     clock; the test then prints the waiting goroutines.
package sim
