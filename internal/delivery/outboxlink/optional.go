package outboxlink

import (
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// OptionalTopics is outbox.Config.OptionalTopics: the topics that may lack a reader.
type OptionalTopics []string

// Has reports whether a topic is named, or begins like a name that ends in "*".
func (o OptionalTopics) Has(topic string) bool {
	return slices.ContainsFunc(o, func(name string) bool {
		if prefix, isPattern := strings.CutSuffix(name, "*"); isPattern {
			return strings.HasPrefix(topic, prefix)
		}
		return name == topic
	})
}

// LacksReader reports whether the result of a publish proves that no queue takes the message.
func LacksReader(err error) bool {
	return errors.Is(err, broker.ErrNoRoute) && !errors.Is(err, letter.ErrRouteUnknown)
}
