// Package formatstest tests that the data of earlier releases opens whole: format 1 (7a9ae20) and format 2 (e3ebfa9).
//
// The program in testdata/writer, built at each release, left three files for each database in testdata/<release>:
//
//	<database>.sql          the tables
//	<database>.queues.json  the retries, dead letters and redriven messages that were still in RabbitMQ
//	<database>.view.json    what the release itself read from those tables
//
// The tests need only these files. Never edit them: if a test fails, users have data that the change cannot read.
// To extend the scenario, change the writer and record again. That needs the git history, pg_dump and sqlite3:
//
//	eval "$(scripts/services up && scripts/services env)"
//	internal/inttest/formatstest/testdata/record 7a9ae20 e3ebfa9
//
// A new release needs a file testdata/writer/<release>.go, for the names that differ between releases.
package formatstest
