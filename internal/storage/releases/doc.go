// Package releases tells an instance which handlers the other releases of its service have.
//
// In a rolling deploy, an old instance gets messages that only the new release understands, such as those of a new type.
// It must not skip them, or make them dead letters. So each instance stores its handlers in its row of sekali_instances,
// before it consumes or publishes. An instance that lacks a handler looks for it there, and package settle lets the
// message wait. See docs/design/adr/0037-releases.md.
//
// # What is stored
//
// For each queue, the row has the message types with a digest of their Go shapes, the Watermill topics, and whether the
// instance takes tombstones. A Watermill handler must declare its types, because a CQRS event group keeps them in a closure.
// Registration precedes the first message, and the first InTx, Once or idempotent request.
//
// A row also lists the releases before its own. That order distinguishes a rollback from a handler that was removed on
// purpose: a newer release counts for 15 minutes after its last heartbeat, and an older one only while it runs.
//
// # Lookups
//
// Only messages without a handler, or with a body that cannot be decoded, cause a lookup. Its answer is cached for 250 ms,
// and a new release waits as long after its registration. So no instance judges one of the new release's messages by an
// answer from before that registration.
//
// The header sekali-awaits-release has the time of a message's first wait. It limits the wait, and keeps the message from
// being skipped when the other release is gone.
package releases

// Querying the releases for each ignored message would cost three round trips.
//
// The retries of a waiting message have no growing backoff. Beside a single canary, few retries reach the new release, so
// a message may need many.
