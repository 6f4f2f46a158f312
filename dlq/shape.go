package dlq

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// shapeOf returns what the errors of one kind have in common. It leaves out the attempts, because a letter that is
// redriven on trial has only one, and must return to the kind of its cause.
func shapeOf(text, key string, body []byte) string {
	return errorkind.Cause(errortext.Failure(text).WithoutAttempts(), key, body)
}

// keepKind leaves a redriven letter in its kind, which an older release may have computed, if its cause is the same.
func (d *death) keepKind(l *Letter) {
	sameCause := shapeOf(l.Error, l.Key, d.Message.Body) == shapeOf(d.Error, d.Key, d.Message.Body)

	old := d.Letter
	old.Shape = l.Shape
	if sameCause && old.kind() == l.Kind { // its queue and its reason are the same, too
		d.Shape = l.Shape
		d.Kind = l.Kind
	}
}

// joinStoredKind gives d the kind that an older release computes, as long as letters of that kind wait. So an upgrade
// splits no kind, and the ids that operators have noted stay right. Those releases gave one kind to several statuses and
// panics, so d joins only if it has the codes and the place of the kind's oldest letter.
func (q *tx) joinStoredKind(d *death, known oldestErrors) {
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

		for _, kind := range slices.Compact([]string{old.kind(), hostless.kind()}) {
			if text := known.of(q, kind); text != nil && codesAndPlace(*text) == codesAndPlace(d.Error) {
				d.Shape = old.Shape
				d.Kind = old.kind()
				return
			}
		}
	}
}

// oldestErrors remembers the error of each kind's oldest waiting letter. It is valid until the next write.
type oldestErrors map[string]*string

// of returns nil if no letter of the kind waits.
func (known oldestErrors) of(q *tx, kind string) *string {
	const oldest = "SELECT error_text FROM sekali_dead_letters WHERE state = ? AND kind = ? ORDER BY failed_since LIMIT 1"

	if text, asked := known[kind]; asked {
		return text
	}

	text := new(string)
	if !q.One([]any{text}, oldest, Waiting, kind) {
		text = nil
	}
	known[kind] = text

	return text
}

func codesAndPlace(text string) string {
	rest, place := errortext.Failure(text).CutPlace()
	return errorkind.Faults(rest) + place
}

// masked returns a stored error and its shape without secrets, which older releases stored. The kind stays.
func masked(text, stored, key string) (maskedText, maskedShape string) {
	if maskedText = wire.MaskReason(text); maskedText == text {
		return text, stored
	}
	return maskedText, shapeOf(maskedText, key, nil)
}
