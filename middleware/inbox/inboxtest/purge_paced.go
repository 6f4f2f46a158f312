package inboxtest

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// purgePacesItself checks a purge without Batch and Pause, for which a store may read its pages. It spares young
// claims, those of others, those that must stay, and one that is made again after it was read.
func purgePacesItself(h *test) {
	other, old := h.consumer+"-2", numbered(`é "%_-`, 12)
	h.register(h.box, other)
	h.aged(other, old[0])
	h.aged(h.consumer, old...)
	h.aged(h.consumer, "needed", "again")
	h.want(inbox.Processed, h.claim("young"), h.write("k"))
	h.oldHorizon()

	if p := h.purge(inbox.PurgeOptions{Keep: time.Hour, DryRun: true}); p.Deleted != 14 || p.Looked != 15 {
		h.Errorf("dry run: %+v", p)
	}
	h.left(h.consumer, old, nil)

	p := h.purge(inbox.PurgeOptions{Keep: time.Hour, Stay: func(ctx context.Context, cs []inbox.Claim) ([]bool, error) {
		stay := make([]bool, len(cs))
		for i, c := range cs {
			stay[i] = c.Key == "needed"
			if c.Key != "again" {
				continue
			}

			forget := "DELETE FROM processed_messages WHERE consumer_name = '" + h.consumer + "' AND message_key = 'again'"
			if err := h.db.Outside(ctx, forget); err != nil {
				return nil, err
			}
			h.want(inbox.Processed, h.claim("again"), h.write("k"))
		}
		return stay, nil
	}})

	if p.Deleted != 12 || p.Kept != 1 || !h.row(h.consumer).Horizon.Equal(p.Cutoff) {
		h.Errorf("purged %+v", p)
	}
	h.left(h.consumer, []string{"young", "needed", "again"}, old)
	h.left(other, old[:1], nil)
}
