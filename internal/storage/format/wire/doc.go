// Package wire has the names and encodings that outlive a process: the headers of retries, dead letters and events, and
// the names of queues. They are frozen, because instances of other releases read and write them: add, but never change.
package wire
