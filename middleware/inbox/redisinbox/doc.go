// Package redisinbox keeps claims in Redis. Use it on a Watermill router without an SQL database, for work that may
// occasionally run twice, such as notifications. Package [github.com/sekali-mq/sekali/router/service], which most programs
// use, does not take this store: orders and payments need their claims in the SQL database of their writes.
//
// # Guarantee
//
// Copies of a handled message are skipped, and copies do not run at the same time. A message whose handler fails leaves no
// claim, so your router can retry it. But the claim is not in the transaction of your business writes, so a message runs
// again if its process dies between the work and the claim's commit. It also runs again if Redis loses the claim in a
// failover or a restart, and after [Config.Keep]. So an email is normally sent once, and twice after such a failure.
//
// # Smallest use
//
//	client := redis.NewClient(&redis.Options{Addr: "localhost:6379"})
//	box, err := redisinbox.Open(ctx, client, redisinbox.Config{Config: inbox.Config{Service: "shop"}})
//
// Pass box to middleware.NewIdempotent, and add that middleware after Watermill's PoisonQueue and Retry, as [this example]
// does. With [Tx], a handler can write to the same Redis together with its claim. These writes do happen once, as long as
// Redis keeps its data. A handler without such writes gets one warning in the log, which [inbox.NoWrites] turns off.
//
// # What it cannot do
//
//	inbox.Tx, the outbox, calls, ordering   they need an SQL database
//	Inbox.Rename                            returns an error
//	Inbox.Purge                             returns an error: claims expire after Config.Keep
//	Redis Cluster                           Open takes the client of one server, or of Sentinel
//	a Redis that evicts keys                Open refuses it: set maxmemory-policy to noeviction
//
// # Failure modes
//
//	a process dies in a handler   its claim expires after Config.Deadline, and the message runs again
//	Redis is unavailable          nothing runs, and your router gets the error
//	Redis loses its data          later copies of handled messages run again
//	a command of Tx fails         the others are written, and the claim is marked as split
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/brokers.md#claims-in-redis
// [this example]: https://github.com/sekali-mq/sekali/tree/main/examples/redis
package redisinbox
