package servicetest

import (
	"context"
	"maps"
	"time"

	"github.com/sekali-mq/sekali/internal/sekalitest/faults"
	"github.com/sekali-mq/sekali/router/service"
)

// Message is a value that the service has published.
type Message[T any] struct {
	// Value as a handler of the topic gets it.
	Value T
	// Headers and AMQP properties.
	Headers map[string]string
	// Name is that of a timer, see [Timers].
	Name string
	// At is when a timer is due, as its handler gave it.
	At time.Time
}

// Published returns the messages that the service has sent to a topic so far, in order, whether or not it handles them
// itself. Messages of another Type, and those of [Send], are left out.
func Published[T any](s *Service, topic service.Topic[T]) []Message[T] {
	s.t.Helper()
	return decoded(s, topic, s.app.Published())
}

// Timers returns the messages of Topic.PublishAt that are neither due nor cancelled, the earliest first.
func Timers[T any](s *Service, topic service.Topic[T]) []Message[T] {
	s.t.Helper()
	timers, err := s.app.Timers(context.WithoutCancel(s.t.Context()))
	must(s.t, err)

	return decoded(s, topic, timers)
}

func decoded[T any](s *Service, topic service.Topic[T], events []faults.Event) (msgs []Message[T]) {
	s.t.Helper()
	for _, e := range events {
		if e.Topic != topic.Name {
			continue
		}

		value, ok, err := topic.Decode(e.Message.Copy())
		must(s.t, err)
		if ok {
			msgs = append(msgs, Message[T]{Value: value, Headers: maps.Clone(e.Message.Metadata), Name: e.Name, At: e.At})
		}
	}

	return msgs
}
