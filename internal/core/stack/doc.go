// Package stack passes Watermill messages to package settle: it names their consumer, gives each run of the handler a copy,
// and publishes retries and dead letters. The engine calls it for each of its consumers, and package middleware offers it to
// programs that have their own router.
package stack
