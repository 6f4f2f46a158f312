// Package crashes has tests that kill a consumer, a real process, at each point of a message's life. Each
// checks what is left: claim and effect, or neither, and the message in the queue. The next consumer
// must bring the message to one effect. The package has no code besides the tests.
package crashes
