// Package costs tests that a fixed piece of work costs the same in a large service as in a small one.
//
// Each case varies one condition, and compares counts: connections, round trips to the database, and its reads. Reads
// are pages on PostgreSQL, and rows on MySQL and MariaDB. The server counts them on the service's own connections, so
// they include the effect of settings and cached plans. The tag long adds MySQL or MariaDB, and further conditions.
// The race detector would add more background work to each count, so the tests are not built with it.
package costs
