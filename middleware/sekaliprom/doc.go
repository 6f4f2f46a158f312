// Package sekaliprom exports Sekali's metrics to Prometheus. To have a service's metrics scraped, give the hooks to
// package [github.com/sekali-mq/sekali/router/service]:
//
//	metrics := sekaliprom.New()
//	app, err := service.Open(ctx, database, brokerURL, service.Config{Name: "shop", Hooks: metrics.Hooks()})
//	...
//	prometheus.MustRegister(metrics, sekaliprom.Outbox(app.Outbox()), sekaliprom.Calls(app.Calls()))
//	prometheus.MustRegister(sekaliprom.Health(console.For(app, nil)))
//
// On a Watermill router, middleware.Attach takes the same Config, and returns the app. Sekali acknowledges a failed message
// once its retry is stored, so Watermill's own metrics count no nacks for it. Alert on failed runs instead.
//
// [Metrics] counts what this process does. [Outbox], [Calls] and [Order] read their tables at each scrape, and [Ready]
// exports the readiness probe. [Health] adds what all instances of a service share: queue depths, open dead letters,
// and the problems that "sekali status" reports.
//
// All names begin with sekali_. The label consumer is the name of a consumer, and cause is one of the words of
// [inbox.Outcome.Causes], so the number of series is bounded. The series of Metrics exist with 0 as soon as their
// consumer is registered, so alerts see the first event.
//
// In sekali_handler_seconds, the messages of a batch share one value.
//
// # Use without package service
//
// Put the hooks into the Config of the inbox, and pass the other collectors what you have opened yourself:
//
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop", Hooks: metrics.Hooks()}})
//	...
//	prometheus.MustRegister(metrics, sekaliprom.Outbox(out))
//
// Health then takes the result of console.New. [inbox.Hooks.And] combines these hooks with others.
//
// The package is a separate module. The [guide] has a dashboard and alerts for its metrics.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/observability.md
package sekaliprom
