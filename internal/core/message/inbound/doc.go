// Package inbound has the typed Delivery: all that a transport knows about one incoming message.
//
// A transport makes the Delivery. Between a transport and the middleware there may be a Watermill router or an
// application's decorators, which pass on only a message, so the Delivery covers that distance in the message's context.
// The middleware reads it there when the message arrives, and gives it to package settle as an argument. The handler's
// context has it, too, for the code that the handler calls, such as the outbox.
//
// The package links no other module, not even Watermill, because package inbox imports it.
package inbound
