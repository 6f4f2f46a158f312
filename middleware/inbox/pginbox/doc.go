// Package pginbox keeps the inbox's claims in PostgreSQL, through database/sql with lib/pq or
// with pgx's adapter. It links neither: you link the driver that you choose. Other drivers cost one
// more round trip, which checks the transaction before COMMIT. With pgx, package pgxinbox is faster.
//
// # Guarantee
//
// The effect of one (consumer, key) is committed at most once, together with the writes of the
// handler. It survives a crash of the server: the commit of a claim is synchronous, whatever the
// session's setting.
//
// # Smallest use
//
//	db, err := sql.Open("postgres", url)
//	...
//	err = pginbox.Migrate(ctx, db, pginbox.Config{})
//	...
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
//
// Then pass box to router.New or middleware.NewStack. Handlers get the transaction with
// inbox.Tx(ctx).
//
// # How
//
// The claim is the first write of the transaction: INSERT ... ON CONFLICT DO NOTHING. No row
// means that the key exists. On lib/pq a message costs two round trips besides the handler's:
// BEGIN with the claim, and COMMIT. With pgx's adapter it costs three. On lib/pq, a statement
// with arguments takes two round trips until its connection keeps it prepared, and then one.
// docs/guides/databases.md says when a message costs more.
//
// # What happens if something fails
//
//	another copy runs for LockWait       Later: the message waits
//	the claims table is locked by DDL    Later, too
//	serialization failure, deadlock      the whole transaction runs again
//	server away, standby                 the consumer pauses
//	no answer to COMMIT                  the next claim decides
//	table or privilege missing           Open returns an error; later the consumer pauses
//	the handler ignores an error         nothing is committed
//
// With synchronous replication, a message is acknowledged only after a standby has its claim.
//
// At the deadline, a running statement is cancelled. If the server is silent, the connection is closed a
// second later. The server itself ends the transaction of a frozen instance, see docs/operations/production.md.
package pginbox
