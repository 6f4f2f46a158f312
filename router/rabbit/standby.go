package rabbit

import (
	"errors"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/backoff"
)

// The broker refuses an exclusive consumer while its queue has another consumer, and any consumer while the queue has an
// exclusive one. In a rolling deploy, the old instance stops only after the new one has become ready. So a subscription of
// package sekaliamqp takes that refusal as watermill-amqp does: it stands by, counts as healthy, and asks again. So does
// a subscription with key lanes, see turn.go.

// standbyLimit is the longest wait between two requests of a standby. The broker logs each refusal.
const standbyLimit = time.Second

// standsBy reports whether the result of an attempt to consume means that the subscription must wait for its turn. It
// logs the beginning of that wait.
func (s *subscription) standsBy(err error) bool {
	wasStandby := s.reopening.standby
	s.reopening.standby = errors.Is(err, errNotOurTurn) || s.dropin != nil && inExclusiveUse(err)
	if s.reopening.standby && !wasStandby {
		s.log.Info("the queue allows only one consumer and has one, so this subscriber is waiting for its turn")
	}

	return s.reopening.standby
}

// inExclusiveUse tells that refusal from a missing permission, which has the same code. The broker cuts off the end of a
// long text, so with a long name only the beginning is left: "queue 'x' in vhost 'y' in exclusive use", against "read access
// to queue 'x' in vhost 'y' refused".
func inExclusiveUse(err error) bool {
	refusal, ok := errors.AsType[*amqp.Error](err)
	return ok && refusal.Code == amqp.AccessRefused && strings.HasPrefix(refusal.Reason, "ACCESS_REFUSED - queue '")
}

// openInTurn is tryOpen, which it repeats while the subscription stands by.
func (s *subscription) openInTurn(limit time.Duration) (*session, error) {
	waits := backoff.New(reconnectFirst, standbyLimit)
	for {
		ses, err := s.tryOpen(limit)
		if !s.standsBy(err) {
			return ses, err
		}

		s.alive.Note(nil)
		if err := backoff.Sleep(s.stopping, waits.Next()); err != nil {
			return nil, err
		}
	}
}
