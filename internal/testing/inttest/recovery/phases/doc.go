// Package phases tests what a running service does for a recovery: it takes replayed messages, obeys the phases of
// a restore, and records its subscriptions and receipts.
package phases
