// Package formats tests that the data of earlier releases opens whole after the migration, and that their work
// continues. Before the migration, an older schema is refused. The formats are:
// format 1 (7a9ae20), format 2 (e3ebfa9), format 3 (dcf7982), format 4 (41204895), format 5 (39ef692b), format 6 (bc2cf063),
// format 7 (37dab8ea), format 8 (b0b24ad7) and format 9 (44de440e).
//
// The program in testdata/writer, built at each release, left three files for each database in testdata/<release>:
//
//	<database>.sql          the tables
//	<database>.queues.json  the retries, dead letters and other messages that were still in RabbitMQ
//	<database>.view.json    what the release itself read from those tables
//
// These files are the data of a consumer on router.New, which format 9 was the last to have. The tests continue its work with
// a service.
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
// Since format 9, a service keeps all its retries in its tables, and five folders have the programs in shop/format9:
//
//	plain      the claims and stored events of a router with only Sekali's middleware; the queues have the events that
//	           the broker got, and the messages whose events were committed but not all sent
//	handwired  the claims, retries and dead letters of router.New, middleware.NewStack and rabbit.Handle
//	parts      bodies above max_allowed_packet; only MariaDB stores them in parts
//	withheld   a copy of a database, with withheld and newer work; SQLite withholds nothing
//	exchange   a service with Config.Exchange, actions with IDs, hashed keys, and the first errors of retries
//
// Also since format 9, a dump in a new database looks like a copy. The tests therefore remove the database's identity from
// the loaded tables, unless the copy is their subject.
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
