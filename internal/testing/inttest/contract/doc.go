// Package contract holds what Sekali promises on every path, which is an entry point on a broker. Each promise is a few
// scenarios. They run one program as processes on PostgreSQL, and compare its books with a model. The program is this
// package's test binary. CI runs all scenarios on ciPaths, and "make test-full" adds defaultPath, watermillLanePath and
// barePaths. Most other paths get two scenarios. The tag long has all scenarios on all paths, as PATH/PROMISE/SCENARIO.
//
// Run this command and the later ones in internal/testing/inttest, which is a module:
//
//	go test -tags long ./contract -run 'Contract/^kafka$/lane'
//
// To add a path, add an entry to paths. If its broker or released behaviour rules a scenario out, declare a gap there.
// docs/reference/guarantees.md is generated from paths and promises. The flag -gaps runs the scenarios of gaps, too, and
// -against builds the program and the CLI against another checkout, such as a release in a git worktree.
//
// The path other-module runs the transport in testdata/transport, which cannot import internal packages. The paths
// decorated-* put each of our transports behind a user's wrapper, and check that no message bypasses it. The paths
// mill-* are a Watermill application on each stock Pub/Sub, and mill-mariadb has its books in MariaDB. The paths *quorum
// run on quorum queues that a team has declared without further arguments. The paths *mysql need MySQL in place of
// MariaDB: "make test-mysql" runs them. The paths bare and rabbitmq are the README's service, which has no lane, and the
// paths lanes* have Options.Lane. On lanes-classic and lanes-quorum, the service and the CLI may only read the jobs' queue,
// and no other queue exists but that of the events. The path exchange has Config.Exchange: jobs and events share one queue.
//
// The paths mill-* enter through middleware.Attach and the router's own Run, except mill-newrouter. The path mill-readme is the
// README's router. It and the paths *-poison have Retry and PoisonQueue, so a job that keeps failing is a dead letter at once,
// and a scenario asks poisonsEachFailure where that changes what it expects. On mill-pair-lanes, a filter poisons only
// permanent errors. After each scenario of these paths, the poison topic may have only jobs whose handler has failed.
//
// With the tag long, early/orders has 200 orders, whose events arrive in an order that -seed draws, and early/polls logs the
// times of 100 polls. The scenarios */restore add a second service, and run on the paths that hasRestoreDrill names.
//
// The scenarios progress/silent-* cut one of two instances off without a reset. They need the tag long, and run in real time
// on the paths that have inSilence. They mostly wait, so run them all at once:
//
//	go test -tags long -parallel 30 ./contract -run 'Contract/./progress/silent'
//
// # The sweep
//
// Most faults hide on error paths that no scenario happens to reach. So the sweep plays a short story, numbers its
// requests to PostgreSQL and RabbitMQ, and plays it again for each request and each fault that can strike there: the
// request or its answer is lost, it is executed after its connection has broken, the process dies before or after it, or
// it keeps failing or being refused for two seconds. After each run, the books must be right, no message may be left, and
// the service must still work. A command of the CLI must not report a success that it has not had.
//
// By default, the sweep runs a sample, which -seed chooses: one fault for half of the requests that move a message, and
// for a few others. The flag -whole runs all faults, as "make test-sweep" does. The stories early, given-up and backlog
// need that flag or the tag long. A run is named PATH/STORY/STEP/FAULT:
//
//	go test ./contract -whole -run 'Sweep/rabbitmq/letter/redrive:basic.publish/dies-after'
//
// To add a story, add a function and a line to sweep_stories_test.go. All stories first run without a fault, whatever -run
// selects, because a request that moves no message is struck only in the first story that has it.
//
// # Storms and features
//
// With the tag long, the same program runs on private brokers: through all features of package service, and through kills,
// an outage of the broker and a redrive, also with Java producers and a Kafka cluster.
//
//	go test -tags long -v -timeout 1h ./contract -run 'Storm/nats'
//
// The storm of lanes sends 2,000 unnumbered jobs of 20 accounts through deploys, kills, frozen instances, outages of the
// database and a stalled queue. It starts a private RabbitMQ. To use the one of SEKALI_RABBITMQ_URL instead, name its rabbitmqctl:
//
//	go test -tags long -v -timeout 1h ./contract -run 'Lanes.*Storm' -rabbitmqctl 'docker exec rabbit rabbitmqctl'
//
// The storm of the middleware plays rounds of that storm on an attached router with Retry, PoisonQueue, CQRS buses and
// processors, and a call to a payment provider. It adds kills during a call, and poisoned jobs that are redriven:
//
//	go test -tags long -v -timeout 1h ./contract -run 'Attached.*Storm'
//
// # Drawn combinations
//
// The files drawn_* find faults between features that each work alone, on RabbitMQ and every SQL store. A seed draws a service
// from a table of dimensions, which runs in the test's process. With the tag long, every possible pair of values runs at
// least once. To repeat a seed, or to try more:
//
//	go test ./contract -run Combinations -seed 17
//	go test ./contract -run Combinations -seed 1000 -draws 200
//
// To add a feature, add a line to dimensions, read its value where the service is built, and extend model if the
// feature changes the effects.
//
// # What the silent faults and the storm of lanes check
//
// In progress/silent-*, a proxy cuts the instance off from its database, its broker or both, inside a transaction and under
// traffic. These scenarios have the README's settings in "make test-contract" and "make test-mysql", and
// "make test-full" has one with shortened timers. On RabbitMQ, the other instance must have all the work within two minutes, and the books must be
// right. With PostgreSQL, that is checked for service.Open with and without Options.Lane,
// and for sekaliamqp with and without lanes and PoisonQueue. With MySQL, it is checked for service.Open. On Kafka and
// Artemis, with PostgreSQL, the books must be right after 90 s of silence. That the returned messages keep their order is
// tested on RabbitMQ 3.10 and 4.2, on quorum and classic queues.
//
// The storm of lanes adds duplicates and failures, and has two instances with Options.Lane and a concurrency of 8. Each
// account must have its effects once and in order. The storm runs on a queue of Sekali's, and on classic and quorum queues
// without a single active consumer. It has also passed on single nodes of RabbitMQ 3.10.8 and 4.3.6.
package contract
