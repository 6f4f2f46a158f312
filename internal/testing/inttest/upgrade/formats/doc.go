// Package formats tests that the data of earlier releases opens whole after the migration, and that their work
// continues. Before the migration, it is refused. The formats are:
// format 1 (7a9ae20), format 2 (e3ebfa9), format 3 (dcf7982), format 4 (41204895), format 5 (39ef692b), format 6 (bc2cf063),
// format 7 (37dab8ea) and format 8 (b0b24ad7).
//
// The program in testdata/writer, built at each release, left three files for each database in testdata/<release>:
//
//	<database>.sql          the tables
//	<database>.queues.json  the retries, dead letters and other messages that were still in RabbitMQ
//	<database>.view.json    what the release itself read from those tables
//
// Since format 3, the folder "service" has a second recording, of the program in shop/format3. Since format 4, the
// folders "kept" and "recovering" have recordings of the program in shop/format4: in operation, and during a recovery.
// Since format 5, the folder "lanes" has a recording of the program in shop/format5, after crashes. Its file of queues
// has the records and commits of a Kafka fake. Since format 6, "takeover" has the same program after it has replaced
// another consumer, with edited letters, and "watermill" has the application in shop/format6. Since format 7, "holds"
// has the application in shop/format7, after an operator has changed its letters, retries and timers. Since format 8,
// four folders have the programs in shop/format8: "stored" has stored retries, a held lane and the leases of a killed
// instance, "aliases" has claims and a call with key aliases, "calls" has an open call in each place that an alias
// could give it, and "aside" has events that no queue took.
//
// The tests need only these files. Never edit them: if a test fails, users have data that the change cannot read.
//
// # Record a release
//
// Extend the writer by all that the release stores for the first time, and run it before the API changes again. That
// needs the git history, pg_dump and sqlite3:
//
//	eval "$(scripts/services up && scripts/services env)"
//	internal/testing/inttest/upgrade/formats/testdata/record COMMIT
//
// The name of the release is the writer's build tag, with which a file leaves out the releases that lack its API.
// The programs in shop follow the API of the checkout. So to record an earlier release again, start from the commit that
// added its folder.
package formats
