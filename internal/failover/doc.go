// Package failover limits the waits on a database, and drops connections to a server that is dead, frozen or
// read-only. Finding the new primary is left to the driver, DNS or a pooler.
//
// A context is not enough for that. lib/pq answers its end with a cancel request and keeps waiting, and the MySQL
// driver ignores it during COMMIT. So this package closes the socket.
package failover
