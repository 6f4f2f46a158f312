package activemq

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// largeBody is below any usual maxFrameSize.
const largeBody = 512 << 10

// sendLarge sends a message that is larger than any which the client's node has taken. It uses a connection of its own,
// because the broker does not announce its limit, and answers an oversize frame by ending the connection.
func (b *transport) sendLarge(ctx context.Context, c *client, f stomp.Frame) error {
	conn, err := b.dial(ctx)
	if err != nil {
		return unsent(err)
	}
	defer conn.Close()

	switch err = conn.Ask(ctx, f)[0]; {
	case err == nil:
		c.largest.Store(int64(f.Size()))
	case errors.Is(err, stomp.ErrTooLarge):
		return broker.Refused.Errorf("the body has %d bytes, more than the broker takes: send less, or raise "+
			"wireFormat.maxFrameSize of its connectors", len(f.Body))
	}

	return resultOf(err)
}
