package redisinbox

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.MultiSession = (*session)(nil)

// Claim implements driver.MultiSession.
func (s *session) Claim(ctx context.Context, c driver.Claim, wait time.Duration) (driver.Record, error) {
	_, record, err := s.store.await(ctx, s.token, c, wait)
	if record.New {
		s.claims, record.ProcessedAt = append(s.claims, c), s.at
	}
	return record, err
}
