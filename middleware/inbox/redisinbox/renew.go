package redisinbox

import (
	"context"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ keyalias.Renewer = (*store)(nil)

// Renew implements keyalias.Renewer. Redis deletes by the TTL, so the time in the value can stay.
func (s *store) Renew(ctx context.Context, cs []driver.Claim) error {
	_, err := s.client.TxPipelined(ctx, func(p redis.Pipeliner) error {
		for _, key := range recordKeys(cs) {
			p.PExpire(ctx, key, s.keep)
		}
		return nil
	})
	return err
}
