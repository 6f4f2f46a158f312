// Package order handles the messages of a group once and in the order of their numbers, on any number of instances.
//
//	groups, err := order.Open(ctx, db)
//	err = r.Configure("orders", router.HandlerConfig{Order: groups.By(order.Config{})})
//
// Producers number each group from 1, without gaps. The outbox does so for messages with [GroupHeader].
//
//	the next number          position, claim and effect commit together
//	a later number           stored and acknowledged; it runs when its turn comes
//	a used number, new key   dead letter; stops the group if its counter was set back
//	no readable number       dead letter
//	no group                 handled at once
//
// A failed message holds only its own group, until its retry or redrive succeeds or an operator calls [Store.Skip].
// See docs/guides/ordering.md.
package order
