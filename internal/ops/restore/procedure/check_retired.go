package procedure

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
)

// warnRetired names the retired consumers of a restored database. Their handlers may have returned since the backup.
func warnRetired(ctx context.Context, s step, d *database) error {
	retired, err := inboxlink.Retired(ctx, d.Inbox)
	for _, consumer := range slices.Sorted(maps.Keys(retired)) {
		s.printf(Warning, "%s is retired, and gets no replay. If its handler has returned since the backup, "+
			"recover again once that runs.", consumer)
	}

	return d.failed(err)
}
