package activemq

import (
	"context"
	"fmt"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/stomp"
)

// peeker reads a queue with a browser, which takes no message. A consumer would change the order: the broker puts what
// it returns behind the messages that were returned earlier.
type peeker struct{ broker *transport }

// Peek returns the metadata of up to n messages at the head of a queue.
func (p peeker) Peek(ctx context.Context, queue string, n int) ([]message.Metadata, error) {
	s, err := sourceOfQueue(queue)
	if err != nil {
		return nil, err
	}
	conn, err := p.broker.dial(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Close()

	var mu sync.Mutex
	var head []message.Metadata
	err = p.broker.browse(ctx, conn, s.queue, stomp.Header{}, func(f stomp.Frame) {
		mu.Lock()
		defer mu.Unlock()
		if len(head) < n {
			head = append(head, incoming(f.Header, s).Metadata)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("browse %s: %w", s.queue, err)
	}

	mu.Lock()
	defer mu.Unlock()

	return head, nil
}
