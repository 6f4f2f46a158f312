// Package stack passes Watermill messages to package settle: it names their consumer, gives each run of the handler a copy,
// and publishes retries and dead letters. The engine calls it for each of its consumers. The package also implements
// middleware.Idempotent, which only claims.
package stack
