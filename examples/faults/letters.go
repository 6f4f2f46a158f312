package main

import (
	"context"

	"github.com/sekali-mq/sekali/dlq"
)

// redriven counts what happened to the dead letters of the day.
type redriven struct {
	letters  int64 // at the end of the day
	sent     int64 // never processed, so they were sent again
	back     int64 // and failed again
	resolved int64 // processed already, so they were not sent
	left     int64 // still open
}

// redrive does what an operator does after the cause is fixed. The services keep their letters in a
// table. The inbox knows which of them were processed. The others go back to the queue in which they died.
func (s *shop) redrive(ctx context.Context) (err error) {
	letters := s.instances[0].app.Letters() // all services share that table
	everything := dlq.Filter{All: true}
	if s.redriven.letters, err = letters.Count(ctx, everything); err != nil {
		return err
	}
	s.fixed.Store(true)
	run, err := letters.Redrive(ctx, s.instances[0].transport.ToQueues(), dlq.RedriveConfig{Filter: everything})
	if err != nil {
		return err
	}
	if err := s.settled(ctx); err != nil {
		return err
	}
	fates, err := letters.Fates(ctx, run.ID)
	if err != nil {
		return err
	}
	s.redriven.sent, s.redriven.resolved, s.redriven.back = run.Sent, run.Resolved, fates.Back
	open := dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Sent, dlq.Parked}}
	s.redriven.left, err = letters.Count(ctx, open)
	return err
}
