// Package order handles the messages of a group, such as the events of one order, in the order of their sequence
// numbers. It is for every user who needs message ordering. Most programs reach it through Topic.Group and
// Options.Order of package [github.com/sekali-mq/sekali/router/service], and import it for [Config].
//
// # Guarantee
//
// A message takes effect once, and only after its predecessor in the group, on any number of instances. Producers
// number each group from 1 (see [Config.FromZero]), without gaps. The outbox does so for messages with [GroupHeader].
//
//	the next number                     its effect, its claim and the group's position commit together
//	a later number                      held in a table and acknowledged; it runs after its predecessor
//	a used number with a new key        dead letter; its group is stopped if the producer's counter was set back
//	a number of another counter         dead letter; its group is stopped
//	only one of group and number        dead letter, as is an invalid one
//	neither group nor number            handled at once, unordered
//
// A failed message holds up only its own group, until its retry or redrive succeeds, or an operator skips its number. A
// gap never times out.
//
// # Use without package service
//
// Open the store in the database of the inbox, and put the result of [Store.By] into the field Order of
// router.HandlerConfig, [middleware.StackConfig] or rabbit.HandleConfig:
//
//	groups, err := order.Open(ctx, db) // after order.Migrate
//	...
//	err = svc.Configure("orders", router.HandlerConfig{Order: groups.By(order.Config{})}) // after svc.Handle
//
// On your own Watermill router, also call [middleware.Stack.StartOrder]. If middleware around the stack puts values
// such as a tenant into the context, set [Config.ViaQueue].
//
// A message that copies the headers of the incoming one gets a new number from the outbox, unless you pass
// [NumberHeader] to outbox.Declare.
//
// # Gaps
//
// [Store.Waiting] lists the groups that wait, and [Store.Progress] reports whether the awaited message has failed.
// [Store.Skip] passes one number, and [Store.Start] sets the first number for a consumer that joins late. Both refuse
// to pass an open dead letter in the store's database, but they do not see the broker. [Store.Missing] finds such
// letters in any database. Operators use "sekali order".
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/ordering.md
package order
