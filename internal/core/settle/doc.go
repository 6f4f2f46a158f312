// Package settle decides what happens to a delivery, and does it: ack, retry in place, delayed retry, dead letter, or
// requeue. The Watermill stack and the plain AMQP handler both call Delivery.Settle, so they treat a message alike.
//
//   - settle.go has the five steps of one delivery, run.go one run of its handler, and decide.go the retry policy.
//   - pause.go says how a delivery waits while its consumer is paused.
//   - publish.go sends delayed retries and dead letters.
//   - breaker.go has the circuit breaker that pauses a consumer, and call.go its rules for calls to other services.
//   - batch.go forms batches, and batch_split.go finds the messages that made one fail.
package settle
