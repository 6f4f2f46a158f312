package letter

import (
	"context"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// InApplication reports whether ctx belongs to a handler on the router of a service, which has made its claim.
func InApplication(ctx context.Context) bool {
	if d, _ := broker.DeliveryOf(ctx); d.Broker != wire.Application {
		return false
	}
	_, claimed := inbox.Current(ctx)

	return claimed
}
