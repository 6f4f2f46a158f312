package sqlstore

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.MultiSession = (*session)(nil)

// Claim implements driver.MultiSession.
func (s *session) Claim(ctx context.Context, c driver.Claim, wait time.Duration) (driver.Record, error) {
	proof := s.inserted
	record, err := s.claim(c, wait)
	if !record.New {
		s.inserted = proof
	}
	if err != nil {
		return record, Because(ctx, err)
	}
	return record, nil
}
