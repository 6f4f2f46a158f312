// Package costs tests that a fixed piece of work costs the same in a large service as in a small one.
//
// Each case varies one condition, and compares counts: connections, round trips to the database, and its reads. Reads
// are pages on PostgreSQL, and rows on MySQL and MariaDB. The server counts them on the service's own connections, so
// they include the effect of settings and cached plans. The tag long adds MySQL or MariaDB, and further conditions.
// The race detector would add more background work to each count, so the tests are not built with it.
//
// # A restart, and a command
//
// The README's program needs about 160 round trips to PostgreSQL from Open to its first message, and 12 for each further
// handler. On MariaDB, these are 185 and 17. Nearly all are checks in transactions of their own: each handler reads its
// row of the registry, and makes a trial write to the table of retries before it subscribes.
//
// "sekali dlq list" needs 94 and 74. Half of them connect and check the inbox, and pgx describes each new statement in a
// round trip of its own.
//
// # Sizes of rows
//
// These are the used pages of new tables after 10,000 messages, 1,000 letters and 300 commands, with random UUIDs as keys
// and groups:
//
//	go -C internal/testing/inttest test -tags long -v ./costs -run RowSizes -sizes
//
//	bytes for each, with indexes                   PostgreSQL 15  MySQL 8.4
//	claim                                          240            180
//	sent message of 1 kB                           1,700          1,700
//	dead letter of 1 kB, with history and links    3,900          4,300
//	ordered group, for each consumer               410            260
//	producer's counter of a group                  240            140
//	entry in the inbox's audit log                 270            220
//	entry in the letters' audit log                220            220
//	redrive run                                    1,200          1,400
//
// docs/operations/production.md#table-growth says which of them are deleted. A service that handles a million messages a
// day, and publishes as many of 1 kB, has these rows after a year:
//
//	                                                               rows          PostgreSQL  MySQL
//	claims, with a Keep of 30 days, and a day until the purge      31 million    7 GB        6 GB
//	sent messages, with a KeepSent of 7 days                       7 million     12 GB       12 GB
//	100,000 new ordered groups a day, with their counters          36.5 million  24 GB       15 GB
//	100 dead letters a day that stay open                          36,500        0.1 GB      0.2 GB
//
// The last two grow by as much each year. Add room for deleted rows and for the database's logs.
//
// # Connections
//
// Five instances with the README's pool and 20 handlers each, two of them busy, hold about 30 connections together. That is
// the peak through a simultaneous start, a provider's outage and a rolling deploy, on Kafka and on watermill-amqp:
//
//	go -C internal/testing/inttest test -tags long -v ./costs -run Fleet
package costs
