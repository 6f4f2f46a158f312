package port

import "sync"

// SoleReaderFinder is the optional interface of a transport whose broker can give a whole queue to one instance at a time, as
// with RabbitMQ's single active consumer.
type SoleReaderFinder interface {
	// HasSoleReader reports whether a queue that this process has subscribed to is such a queue. It asks no server.
	HasSoleReader(queue string) bool
}

// SoleReaders is a SoleReaderFinder. The zero value knows no such queue.
type SoleReaders struct{ byQueue sync.Map }

// Set records the answer for a queue.
func (r *SoleReaders) Set(queue string, has bool) { r.byQueue.Store(queue, has) }

// HasSoleReader implements SoleReaderFinder.
func (r *SoleReaders) HasSoleReader(queue string) bool {
	value, _ := r.byQueue.Load(queue)
	has, _ := value.(bool)

	return has
}
