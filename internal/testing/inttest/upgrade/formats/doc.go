// Package formats tests that the data of earlier releases opens whole, and that their work continues: format 1
// (7a9ae20), format 2 (e3ebfa9), format 3 (dcf7982), format 4 (41204895), format 5 (39ef692b), format 6 (bc2cf063)
// and format 7 (37dab8ea).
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
// has the application in shop/format7, after an operator has changed its letters, retries and timers.
//
// The tests need only these files. Never edit them: if a test fails, users have data that the change cannot read.
// To extend the scenario, change the writer and record again. That needs the git history, pg_dump and sqlite3:
//
//	eval "$(scripts/services up && scripts/services env)"
//	internal/testing/inttest/upgrade/formats/testdata/record 7a9ae20 e3ebfa9 dcf7982 41204895 39ef692b bc2cf063 37dab8ea
//
// The name of the release is the writer's build tag, with which a file leaves out the releases that lack its API.
package formats
