// Package sekaliotel connects Sekali to OpenTelemetry: traces that lead from the producer through all services, and
// metrics.
//
//	telemetry, err := sekaliotel.New(sekaliotel.Config{})
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop", Hooks: telemetry.Hooks()}})
//	out, err := outbox.Open(ctx, db, outbox.Config{Hooks: outbox.Hooks{Write: telemetry.Write, Publish: telemetry.Publish}})
//	svc, err := router.New(url, box, router.Config{Outbox: out})
//	svc.Watermill().AddMiddleware(telemetry.Middleware)
//
// The context of a handler then has a span. Statements and requests that get this context are children of it, if
// their client is instrumented (otelpgx, otelsql, otelhttp). The message in the outbox, the span of the relay, and
// the consumer of the message follow in the same trace. So do retries and redrives.
//
// Metrics have the names and labels of package sekaliprom in the style of OpenTelemetry: sekali.claim.wait instead of
// sekali_claim_wait_seconds.
//
// OpenTelemetry's conventions for messaging are not stable yet, so no attribute follows them.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/observability.md#traces
package sekaliotel
