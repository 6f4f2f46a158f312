package ops

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/recovery"
	"github.com/sekali-mq/sekali/internal/shell"
)

// HealthSample is how many of each producer's latest messages Health reconciles, so that it stays quick.
const HealthSample = 5000

// Recovering is a restored database whose recovery has not ended.
type Recovering struct {
	Database string `json:"recovering"`
	Phase    string `json:"phase"`
}

func (r Recovering) String() string {
	return fmt.Sprintf("%s: its recovery is in the phase %s, so live messages and timers wait. To continue: %s",
		r.Database, r.Phase, shell.Command("sekali recover", "--why ...", shell.Word(r.Database)))
}

func (h *Health) readRestore(ctx context.Context, d Database) error {
	store, err := d.keeps(ctx)
	if store == nil {
		return err
	}

	h.keepsSent = true
	restore, err := store.Restore(ctx)
	if err == nil && restore.Phase != recovery.Done {
		h.Recovering = append(h.Recovering, Recovering{d.Name, string(restore.Phase)})
	}

	return err
}

// readMissing needs all parts: without the dead letters or the broker's counts, healthy messages could look missing.
func (h *Health) readMissing(ctx context.Context, s *System) {
	if !h.keepsSent || len(h.Unknown) > 0 {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()

	found, err := s.Reconcile(ctx, Selection{Newest: HealthSample}, nil)
	if err != nil {
		h.Unknown = append(h.Unknown, Unknown{"the comparison with sent messages", err})
	}
	h.Unknown = append(h.Unknown, found.Unknown...)

	for _, c := range found.Consumers {
		if c.Missing, c.Unnamed = c.Missing+c.Unnamed, 0; c.Missing > 0 {
			h.Missing = append(h.Missing, c)
		}
	}
}
