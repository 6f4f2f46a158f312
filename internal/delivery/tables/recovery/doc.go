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

// These simpler designs would not work, see also ADRs 24 and 27:
//
//   - Storing the copy of a sent message in Publish, instead of in the outbox relay, would cost a statement for each
//     message.
//   - After a restore, a call to another service cannot simply be repeated with its derived idempotency key. A refusal
//     that the restored database has forgotten may have changed the key.
//   - Recording skipped messages as processed would change the meaning of Skip, so they get a receipt in a separate table.
//   - Comparing a claim's timestamp would raise false alarms, because key aliases and users' statements change it.
