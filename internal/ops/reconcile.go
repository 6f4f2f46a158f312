package ops

import (
	"context"
	"errors"
)

// ErrNotKept means that no database has the tables of KeepSent.
var ErrNotKept = errors.New("no given database keeps sent messages")

// Reconcile compares what was sent with what the chosen consumers have. each gets the missing messages, and may be nil.
func (s *System) Reconcile(ctx context.Context, sel Selection, each func(Missing) error) (Reconciliation, error) {
	return Reconciliation{}, ErrNotKept
}
