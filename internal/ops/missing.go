package ops

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/letter"
)

// FindMissing sets the Letter of each gap that an open dead letter can fill.
func (s *System) FindMissing(ctx context.Context, gaps []Gap) error {
	byConsumer := make(map[string]map[string]*Gap)
	for i, g := range gaps {
		if byConsumer[g.Consumer] == nil {
			byConsumer[g.Consumer] = make(map[string]*Gap)
		}
		byConsumer[g.Consumer][letter.StoredForms(g.Group)[0]] = &gaps[i]
	}

	for consumer, groups := range byConsumer {
		open := dlq.Filter{Consumer: consumer, States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}}
		for l, err := range s.Letters.Each(ctx, open, dlq.NewestFirst) {
			if err != nil {
				return err
			}
			at, ok := GapOf(l)
			if g := groups[at.Group]; ok && g != nil && g.Next <= at.Next && at.Next < g.FirstHeld {
				g.Letter = l.ID
			}
		}
	}

	return nil
}

// CheckRelease refuses to give up the numbers of a gap while one of them could still be redriven.
func (s *System) CheckRelease(ctx context.Context, g Gap) error {
	gaps := []Gap{g}
	if err := s.FindMissing(ctx, gaps); err != nil || gaps[0].Letter == 0 {
		return err
	}

	return fmt.Errorf("a missing message of group %q is dead letter %d: redrive it, or discard it first", g.Group, gaps[0].Letter)
}
