package dlq

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// joinStoredKind gives d the kind that older releases compute, as long as letters of that kind wait. So an upgrade
// splits no kind, and the ids that operators have noted stay right.
func (q *tx) joinStoredKind(d *death) {
	old := d.Letter
	if old.Shape = errorkind.Plain(d.Error, d.Key); old.Shape == d.Shape {
		return
	}

	hostless := old // format 1 has no virtual hosts
	hostless.VirtualHost = ""
	for _, kind := range slices.Compact([]string{old.kind(), hostless.kind()}) {
		const first = "SELECT id FROM sekali_dead_letters WHERE state = ? AND kind = ? ORDER BY failed_since LIMIT 1"
		if q.One([]any{new(int64)}, first, Waiting, kind) {
			d.Shape, d.Kind = old.Shape, old.kind()
			return
		}
	}
}

// masked returns a stored error and its shape without secrets, which older releases stored. The kind stays.
func masked(text, stored, key string) (maskedText, maskedShape string) {
	if maskedText = wire.MaskReason(text); maskedText == text {
		return text, stored
	}
	return maskedText, errorkind.Error(maskedText, key)
}
