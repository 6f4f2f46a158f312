package collect

import (
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// joinStoredKind gives d the kind that an older release computes, as long as letters of that kind wait. So an upgrade
// splits no kind, and the ids that operators have noted stay right. Those releases gave one kind to several statuses and
// panics, so d joins only if it has the codes and the place of the kind's oldest letter.
func joinStoredKind(q *store.Tx, d *dead.Death, known oldestErrors) {
	shapes := []string{errorkind.Plain(d.Error, d.Key), errorkind.Error(d.Error, d.Key)}
	if errortext.Failure(d.Error).WithoutAttempts() != d.Error {
		shapes = append(shapes, errorkind.Cause(d.Error, d.Key, d.Message.Body))
	}

	for _, shape := range slices.Compact(shapes) {
		if shape == d.Shape {
			continue
		}
		old := d.Letter
		old.Shape = shape
		hostless := old // format 1 has no virtual hosts
		hostless.VirtualHost = ""

		for _, kind := range slices.Compact([]string{dead.KindOf(&old), dead.KindOf(&hostless)}) {
			if text := known.of(q, kind); text != nil && codesAndPlace(*text) == codesAndPlace(d.Error) {
				d.Shape = old.Shape
				d.Kind = dead.KindOf(&old)
				return
			}
		}
	}
}

// oldestErrors remembers the error of each kind's oldest waiting letter. It is valid until the next write.
type oldestErrors map[string]*string

// of returns nil if no letter of the kind waits.
func (known oldestErrors) of(q *store.Tx, kind string) *string {
	const oldest = "SELECT error_text FROM sekali_dead_letters WHERE state = ? AND kind = ? ORDER BY failed_since LIMIT 1"

	if text, asked := known[kind]; asked {
		return text
	}

	text := new(string)
	if !q.One([]any{text}, oldest, dead.Waiting, kind) {
		text = nil
	}
	known[kind] = text

	return text
}

func codesAndPlace(text string) string {
	rest, place := errortext.Failure(text).CutPlace()
	return errorkind.Faults(rest) + place
}
