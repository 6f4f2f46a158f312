package main

import (
	"context"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
)

// redriven counts what happened to the dead letters of the day.
type redriven struct {
	letters  int64 // at the end of the day
	sent     int64 // never processed, so they were sent again
	back     int64 // and failed again
	resolved int64 // processed already, so they were not sent
	left     int64 // still open
}

// redrive does what an operator does after the cause is fixed. The collectors have moved the letters to the
// table. The inbox knows which of them were processed. The others go back to the queue in which they died.
func (s *shop) redrive(ctx context.Context) (err error) {
	everything := dlq.Filter{All: true}
	if s.redriven.letters, err = s.letters.Count(ctx, everything); err != nil {
		return err
	}
	s.fixed.Store(true)
	run, err := s.letters.Redrive(ctx, middleware.Trust(s.broker), dlq.RedriveConfig{Filter: everything})
	if err != nil {
		return err
	}
	fates, err := s.letters.Fates(ctx, run.ID)
	if err != nil {
		return err
	}
	s.redriven.sent, s.redriven.resolved, s.redriven.back = run.Sent, run.Resolved, fates.Back
	open := dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Sent, dlq.Parked}}
	s.redriven.left, err = s.letters.Count(ctx, open)
	return err
}
