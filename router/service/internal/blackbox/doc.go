// Package blackbox tests how a service delivers messages on a real RabbitMQ and a real database: batches, calls, copies,
// retries, outages, replies, the start and the shutdown. Its tests also fail if a service leaks a goroutine.
package blackbox
