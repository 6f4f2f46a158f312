package letters

import (
	"context"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// AddPreviews sets the Preview of letters of the system's tables. It returns the tables that it could not read.
func AddPreviews(ctx context.Context, s *system.System, list []Listed) (unread []system.Unknown) {
	for _, t := range s.Tables() {
		var ids []int64
		for _, l := range list {
			if l.In == s.Label(t.Name) {
				ids = append(ids, l.ID)
			}
		}

		previews, err := letter.PreviewsOf(t.Letters)(ctx, ids)
		if err != nil {
			unread = append(unread, t.Unreachable(err))
			continue
		}
		for i, l := range list {
			if l.In == s.Label(t.Name) {
				list[i].Preview = previews[l.ID]
			}
		}
	}

	return unread
}
