// Package redisinbox keeps the inbox's claims in Redis, for work that is not critical, such as notifications.
// It cannot promise that a message takes effect once. The claim is not in the transaction of your business
// writes, so a message runs again if its process dies between the work and the claim. It also runs again if
// Redis loses the claim, in a failover, a restart or an eviction. Use a store in your SQL database for
// orders and payments.
//
// # What it does
//
// Copies of a message that was handled are skipped, and copies do not run at the same time. A message whose
// handler fails runs again. So a mail is sent once in the normal case, and twice in a few bad ones. It is
// never left out.
//
// # Smallest use
//
//	client := redis.NewClient(&redis.Options{Addr: "localhost:6379"})
//	...
//	box, err := redisinbox.Open(ctx, client, redisinbox.Config{Config: inbox.Config{Service: "shop"}})
//
// Then pass box to router.New or middleware.NewStack. A handler can write to the same Redis together with its
// claim, see [Tx]. These writes do happen once, as long as Redis keeps its data.
//
// # What it cannot do
//
//	inbox.Tx, the outbox, calls        they need an SQL database
//	Inbox.Rename                       returns an error
//	Inbox.Purge                        returns an error: claims expire after Config.Keep
//	Redis Cluster                      Open takes the client of one server, or of Sentinel
//
// # What happens if something fails
//
//	a process dies in a handler     its claim ends with Config.Deadline, then the message runs again
//	Redis is away                   the consumer pauses
//	Redis loses its data            messages whose copies come run again
//	a command of Tx fails           the others are written; the message becomes a dead letter
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/brokers.md#claims-in-redis
package redisinbox
