package engine

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/jobs"
)

// DefaultCloseTimeout is the default of router.Config.
const DefaultCloseTimeout = 25 * time.Second

// lastEvents is how long the relay may send after handlers that have used up CloseTimeout.
const lastEvents = time.Second

// NewShutdown returns the deadline of a stop whose handlers may take closeTimeout.
func NewShutdown(closeTimeout time.Duration, log *slog.Logger) *jobs.Shutdown {
	const lastWrites = 250 * time.Millisecond // the last heartbeat, and the return of the relay's lease
	return jobs.NewShutdown(cmp.Or(closeTimeout, DefaultCloseTimeout)+lastEvents+lastWrites, log)
}
