// Package stack passes Watermill messages to package settle: it names their consumer, gives each run of the handler a copy,
// and publishes retries and dead letters. The engine builds a Stack for each of its consumers. Idempotent is the claim alone, which
// package middleware offers to programs that have their own router.
package stack
