package redisinbox

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var (
	_ driver.MultiSession = (*session)(nil)
	_ keyalias.Renewer    = (*store)(nil)
)

// Claim implements driver.MultiSession.
func (s *session) Claim(ctx context.Context, c driver.Claim, wait time.Duration) (driver.Record, error) {
	_, record, err := s.store.await(ctx, s.token, c, wait)
	if record.New {
		s.claims, record.ProcessedAt = append(s.claims, c), s.at
	}
	return record, err
}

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
