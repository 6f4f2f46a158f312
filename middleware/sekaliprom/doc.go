// Package sekaliprom exports what Sekali does as metrics for Prometheus.
//
//	metrics := sekaliprom.New()
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop", Hooks: metrics.Hooks()}})
//	out, err := outbox.Open(ctx, db, outbox.Config{})
//	prometheus.MustRegister(metrics, sekaliprom.Outbox(out))
//
// All names begin with sekali_. The label consumer is the name of a consumer, and cause is one of the words of
// [inbox.Outcome.Causes]. So there are never more series than your consumers need, and all of them exist with 0
// as soon as a consumer is registered.
//
// [Health] adds what all instances of a service share: queue depths, open dead letters, and the problems that
// "sekali status" reports.
//
// The [guide] lists the metrics, and has a dashboard and alerts that use them.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/observability.md
package sekaliprom
