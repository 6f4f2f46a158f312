// Package move replaces programs under traffic. It needs the build tag "long".
//
// The program in testdata/handwired is built against the previous release, and runs a shop on each entry point that this
// release was the last to have: router.New, router.NewOn, rabbit.Handle, middleware.NewStack and middleware.Open. The program
// in successor runs the same shop as a service, or with middleware.Attach. A shop with its claims in Redis moves to
// middleware.NewIdempotent. Package shop has the handlers of both programs.
//
// The plain router beside a service, and "Return to plain Watermill" of docs/guides/watermill.md, run on watermill-amqp.
package move
