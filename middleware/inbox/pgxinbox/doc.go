// Package pgxinbox keeps the inbox's claims in PostgreSQL, through pgx itself
// (github.com/jackc/pgx/v5). Handlers get a pgx.Tx. It is the fastest store.
//
// # Guarantee
//
// The effect of one (consumer, key) is committed at most once, together with the writes of the
// handler. It survives a crash of the server: the commit of a claim is synchronous, whatever the
// session's setting.
//
// # Smallest use
//
//	pool, err := pgxpool.New(ctx, url)
//	...
//	err = pgxinbox.Migrate(ctx, pool, pgxinbox.Config{})
//	...
//	box, err := pgxinbox.Open(ctx, pool, pgxinbox.Config{Config: inbox.Config{Service: "shop"}})
//
// Then pass box to router.New or middleware.NewStack. Give your repositories [DB] in place of the pool,
// or get the transaction with pgxinbox.Tx(ctx).
//
// # How
//
// The claim is the first write of the transaction: INSERT ... ON CONFLICT DO NOTHING. No row means
// that the key exists. A message costs two round trips besides the handler's: BEGIN with the claim,
// and COMMIT. A duplicate costs three. Writes that go through [Queue], and a handler's outbox messages,
// travel with COMMIT.
//
// All exec modes of pgx work. Only the default mode prepares the claim. Behind a pooler that does not keep
// prepared statements, add default_query_exec_mode=cache_describe to the URL.
//
// Tracers of pgx do not see BEGIN and the claim.
//
// The tables are those of pginbox, so both can work on one database at the same time.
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
package pgxinbox
