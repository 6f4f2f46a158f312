// Package service is a whole service on one broker and one SQL database: idempotent HTTP endpoints, idempotent
// consumers with typed handlers and middleware, a transactional outbox with timers, calls to other services, dead
// letters and retention. Package servicetest runs it under faults.
//
// Call [Open], give [App.DB] to your repositories, add handlers with [Handle], and call [App.Run]. What a handler
// writes and publishes commits together with the key of its message, or not at all. Any number of instances can run.
// Open runs on RabbitMQ, and [OpenOn] on any other transport.
//
// The package composes router, inbox, outbox, calls and dlq, and has their guarantees. See docs/guides/service.md.
package service
