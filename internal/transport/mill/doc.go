// Package mill makes a transport of an application's Watermill router, with its own subscribers and publishers.
//
// A [Host] takes the router apart into handlers. Each [Handler] has its decorated subscriber, its chain of middleware and
// its decorated publisher. The [Broker] then reads those subscribers, the service calls each chain inside a claim, and
// [Publishers] puts the outbox before each publisher. The application's router only starts and stops.
package mill
