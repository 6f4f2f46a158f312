// Package queues reads queues with their consumers and dead letters, and finds and moves the messages that a change of
// a queue or topic would leave behind.
package queues
