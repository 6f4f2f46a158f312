package kafka

import (
	"context"
	"errors"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
)

type publisher struct{ broker *Broker }

// PublishEach implements broker.Publisher.
func (p publisher) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	return slices.Repeat([]error{errors.ErrUnsupported}, len(msgs))
}
