package port

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Service takes the place of a publisher in a process that cannot reach the broker. A run that gets it is recorded, and
// sent by an instance of the service that owns its queues. The caller follows it, and pauses it when its context ends.
type Service struct {
	// Broker is the name of the broker, or Unnamed.
	Broker string
	// Wait is how long the caller follows a run that no instance works on. If none has taken the run by then, the caller
	// pauses it. A run that an instance has begun continues by itself, as soon as another instance starts.
	Wait time.Duration
}

// ErrNotTaken means that no instance has worked on a run for Service.Wait. The state of the run says whether it still
// waits for one, or is paused with this reason.
var ErrNotTaken = errors.New("no instance of its service has taken it")

// ErrUnconfirmed means that a run is paused, because the broker has not answered for some of its letters.
var ErrUnconfirmed = errors.New(errortext.RunUnconfirmed)

// VirtualHost implements broker.VirtualHoster. It is never empty, so that no other broker's publisher resumes the run.
func (s Service) VirtualHost() string { return s.Broker }

// PublishEach implements broker.Publisher.
func (s Service) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	err := broker.NotSent.Errorf("only a service can publish to %s: %w", Label(s.Broker), broker.ErrClosed)
	return slices.Repeat([]error{err}, len(msgs))
}
