package names

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// MistypedTopic returns a sentence if no unsent message and no consumer has a topic, but one has nearly the same.
// Otherwise it returns nil: there is no registry of all topics, so a topic whose messages are all sent can be unknown.
// The topics in notMeant are never suggested.
func MistypedTopic(ctx context.Context, s *system.System, label, typed string, notMeant ...string) advice.Text {
	if typed == "" {
		return nil
	}

	known, complete := queues.KnownTopics(ctx, s)
	known = slices.DeleteFunc(known, func(topic string) bool { return slices.Contains(notMeant, topic) })
	isKnown := slices.ContainsFunc(known, func(pattern string) bool { return wire.MayRead(pattern, typed) })
	if isKnown || !complete || !input.IsTypo(typed, known) {
		return nil
	}

	return unknown(label, typed, known)
}
