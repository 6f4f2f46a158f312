// Package crashes tests consumers whose processes die.
//
// A consumer is killed at each point of a message's life. It must leave claim and effect, or neither, and the message in
// the queue. The next consumer must bring the message to one effect.
//
// In the files poison_*, a handler kills its process on some messages. Only these messages may become dead letters, and
// all others must take effect.
package crashes
