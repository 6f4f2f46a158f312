// Package releases tells an instance which handlers the other releases of its service have.
//
// In a rolling deploy, an old instance gets messages that only the new release understands, such as those of a new type.
// It must not skip them, or make them dead letters. So each instance stores its handlers in its row of sekali_instances,
// before it consumes or publishes. An instance that lacks a handler looks for it there, and package settle lets the
// message wait. See docs/design/adr/0037-releases.md.
package releases
