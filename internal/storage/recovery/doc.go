// Package recovery has the tables that outbox.Config.KeepSent needs: sent messages, subscriptions, receipts and
// restores. The services write them, and package restore reads them. A service without KeepSent has the tables, too, so
// their existence says nothing: see [Link.StoreInUse].
//
// # Lost commits
//
// For [LossWatch], a service remembers one claim of each of its last 16 commits in every 50 ms. A failover takes longer than
// 50 ms, so later commits cannot displace that evidence. Claims are forgotten after an hour, so that a user's own cleanup
// job causes no alarm.
//
// A loss is confirmed in the second of two transactions that update row 0 of sekali_outbox_relay. Proxies send such writes
// to a primary, and Galera commits the second only on a node that has caught up. The shared row also makes several instances
// record one restore.
//
// # Replays
//
// A reconciliation compares the sent messages with a consumer's claims, dead letters, held messages and receipts. For an
// ordered consumer, the group's position counts, too: a duplicate with a new number has a claim, but its group still waits
// for it.
//
// A recovery marks the topics whose repeated events it compares in sekali_receipts.
package recovery
