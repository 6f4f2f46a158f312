package activemq

import (
	"context"

	"github.com/sekali-mq/sekali/router/internal/redial"
)

// link keeps a connection for publishing.
type link = redial.Link[*client]

func newLink(b *transport, what string) *link {
	return redial.NewLink(b.closing, redial.Fault{Of: b.faults, What: what}, func(ctx context.Context) (*client, error) {
		conn, err := b.dial(ctx)
		if err != nil {
			return nil, err
		}

		return newClient(conn, b.config.Timeout), nil
	})
}
