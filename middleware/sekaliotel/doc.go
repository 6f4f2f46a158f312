// Package sekaliotel connects Sekali to OpenTelemetry, with metrics, and with traces that lead from the producer
// through all services. To instrument a program on package [github.com/sekali-mq/sekali/router/service], pass the
// result of [New] to [github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice.Instrument]. That also applies to a
// Watermill router with middleware.Attach, which needs no further middleware.
//
// The context of a handler then has a span. Statements and requests that get this context are its children, if their
// client is instrumented (otelpgx, otelsql, otelhttp). The relay's publish and the next consumer follow in the same
// trace, and so do retries and redrives. No attribute follows OpenTelemetry's conventions for messaging, which are not
// stable yet.
//
// The metrics have the names and labels of package sekaliprom, in the style of OpenTelemetry: sekali.claim.wait in
// place of sekali_claim_wait_seconds. [Telemetry.Outbox], [Telemetry.Calls], [Telemetry.Order], [Telemetry.Ready] and
// [Telemetry.Health] add the gauges. Series start at 0 when their consumer registers, except for the histograms.
//
// # Use without package service
//
// Connect the inbox and the outbox yourself. A router with claims in Redis also needs [Telemetry.Middleware]:
//
//	telemetry, err := sekaliotel.New(sekaliotel.Config{})
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop", Hooks: telemetry.Hooks()}})
//	out, err := outbox.Open(ctx, db, outbox.Config{Hooks: outbox.Hooks{Write: telemetry.Write, Publish: telemetry.Publish}})
//	router.AddMiddleware(telemetry.Middleware)
//
// Add that middleware before middleware.Idempotent. Outside of a handler, call msg.SetContext(ctx) before you write a message
// to the outbox. If you publish without the outbox, inject the headers yourself:
//
//	telemetry.Propagator().Inject(ctx, propagation.MapCarrier(msg.Metadata))
//
// The package is a separate module. See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/observability.md
package sekaliotel
