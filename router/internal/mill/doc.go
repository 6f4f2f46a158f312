// Package mill makes a transport of an application's Watermill router, with its own subscribers and publishers.
//
// A [Host] takes the router apart into handlers. Each [Handler] has its decorated subscriber, its chain of middleware and
// its decorated publisher. The [Broker] then reads those subscribers, the service calls each chain, and [Publishers] puts the
// outbox before each publisher. The application's router only starts and stops.
//
//   - host.go has what the service calls, and lifeline.go ties the service's run to the router's.
//   - probe.go takes the router apart.
//   - outside.go runs the middleware before the [Mark], and attempt.go the rest of the chain, inside the claim.
//   - everyinstance.go leaves the handlers that need no claim to the router.
package mill
