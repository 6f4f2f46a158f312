package rabbit

import (
	"context"
	"errors"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/backoff"
)

// reopening is the state between two sessions of a subscription. It belongs to the goroutine that takes deliveries.
type reopening struct {
	waits   *backoff.Backoff // before each attempt; a session that was stable resets them
	standby bool             // the latest attempt found another consumer in its place, see standsBy
}

// reopen tries until there is a consumer again. It returns nil if the subscription stops.
func (s *subscription) reopen() *session {
	longest := s.owner.config.StartTimeout
	for limit := min(overdue, longest); backoff.Sleep(s.stopping, s.reopening.waits.Next()) == nil; {
		ses, err := s.openInTurn(limit)
		if errors.Is(err, context.DeadlineExceeded) {
			limit = min(limit*3/2, longest)
		}
		s.alive.Note(err)
		switch {
		case s.isOptional() && errors.Is(err, ErrNoQueue):
			s.log.Info("the dead letter queue was deleted, and dead letters wait only in the database")
			s.alive.End(nil)
			<-s.stopping.Done()
		case err == nil:
			s.owner.stats.reopened.Add(1)
			s.log.Info("consuming again")
			return ses
		case s.stopping.Err() == nil:
			s.log.Error("cannot consume, trying again", "err", err)
		}
	}
	return nil
}

// isOptional reports whether it reads a dead letter queue that the service can do without.
func (s *subscription) isOptional() bool {
	return s.forLetters && s.owner.isOptional(s.queue)
}

func (s *subscription) tryOpen(limit time.Duration) (*session, error) {
	if _, err := s.owner.conn.consume.get(s.stopping); err != nil { // this wait has no limit
		return nil, err
	}
	if s.keyLanes != nil {
		s.keyLanes.awaitUnread(s.stopping, &s.alive)
	}
	if s.mustSuspend(s.stopping) {
		s.staySuspended()
	}
	if err := s.stopping.Err(); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(s.stopping, s.owner.conn.declareTimeout(limit, s.topic))
	defer cancel()
	if t := s.owner.config.Topology; t != nil {
		if err := t.declare(ctx, s.owner.conn.consume, s.owner.config.Topics, s.topic); err != nil {
			return nil, err
		}
	}
	if s.dropin != nil {
		if err := s.owner.conn.consume.declareBy(ctx, s.dropin.Declare, s.topic); err != nil {
			if !isCode(err, amqp.PreconditionFailed) {
				return nil, err
			}
			s.log.Error("a queue or exchange has other arguments by now, and is used as it is", "err", err)
		}
	}
	return s.open(ctx)
}
