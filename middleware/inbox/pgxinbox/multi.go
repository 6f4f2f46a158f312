package pgxinbox

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

var _ driver.MultiSession = (*session)(nil)

// Claim implements driver.MultiSession.
func (s *session) Claim(ctx context.Context, c driver.Claim, _ time.Duration) (driver.Record, error) {
	b := postgres.Parameters()
	statement := s.store.commit.Claim(b, s.store.table, c)
	if !s.store.prepares {
		b.Args = append([]any{pgx.QueryExecModeExec}, b.Args...)
	}

	var micros int64
	var commit string
	err := s.conn.QueryRow(s.own, statement, b.Args...).Scan(&micros, &s.number, &commit) // Begin has limited the wait
	if errors.Is(err, pgx.ErrNoRows) {
		return s.found(c)
	}

	if missing := s.store.commit.Missing(commit); err == nil && missing != "" {
		_, err = s.conn.Exec(s.own, missing)
	}
	if err != nil {
		return driver.Record{}, sqlstore.Because(ctx, postgres.ClaimError(err))
	}
	return driver.Record{Claim: c, New: true, ProcessedAt: time.UnixMicro(micros)}, nil
}
