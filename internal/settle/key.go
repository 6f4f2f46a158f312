package settle

import (
	"cmp"
	"context"
	"log/slog"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// maxKeyWarnings limits the memory and the log lines that odd header names can cause.
const maxKeyWarnings = 1000

// readKey applies the rule of a consumer, and logs each of its warnings once.
func (s *Settler) readKey(ctx context.Context, consumer string, m Message) (inbox.Reading, error) {
	found, err := inbox.ReadKey(s.rule(consumer), m)
	if found.Warning == "" || s.keyWarnings.Load() >= maxKeyWarnings {
		return found, err
	}

	if _, logged := s.keyWarned.LoadOrStore([2]string{consumer, found.Warning}, true); !logged {
		s.keyWarnings.Add(1)
		logger := cmp.Or(s.config.Logger, slog.Default()) // Idempotent has none
		logger.WarnContext(ctx, "a source of the key rule was passed over, so copies may not be recognised",
			"consumer", consumer, "why", found.Warning)
	}
	return found, err
}
