package offsets

import "context"

// Owner is a subscription that shares the partitions of its topic with other processes.
type Owner interface {
	// Share returns the current assignment.
	Share() Share
	// Hold makes the hand-over of a partition wait for release, as it waits for a running record. The returned context
	// ends with ctx, or when the partition is no longer, or not at all, assigned to this process.
	Hold(ctx context.Context, partition int32) (held context.Context, release func())
}

// Share says which partitions a process reads. The zero value stands for a broker without partitions.
type Share struct {
	// Partitions counts all partitions of the topic.
	Partitions int
	// Own are assigned to this process, in rising order.
	Own []int32
}

// SetOwner names the subscription of a queue.
func (l *Link) SetOwner(queue string, o Owner) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.owners == nil {
		l.owners = make(map[string]Owner)
	}
	l.owners[queue] = o
}

// Owner returns the subscription of a queue, or nil.
func (l *Link) Owner(queue string) Owner {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.owners[queue]
}
