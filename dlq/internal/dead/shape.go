package dead

import (
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// shapeOf returns what the errors of one kind have in common. It leaves out the attempts, because a letter that is
// redriven on trial has only one, and must return to the kind of its cause.
func shapeOf(text, key string, body []byte) string {
	return errorkind.Cause(errortext.Failure(text).WithoutAttempts(), key, body)
}

// KeepKind leaves a redriven letter in its kind, which an older release may have computed, if its cause is the same.
func (d *Death) KeepKind(l *Letter) {
	sameCause := shapeOf(l.Error, l.Key, d.Message.Body) == shapeOf(d.Error, d.Key, d.Message.Body)

	old := d.Letter
	old.Shape = l.Shape
	if sameCause && KindOf(&old) == l.Kind { // its queue and its reason are the same, too
		d.Shape = l.Shape
		d.Kind = l.Kind
	}
}

// Masked returns a stored error and its shape without secrets, which older releases stored. The kind stays.
func Masked(text, stored, key string) (maskedText, maskedShape string) {
	if maskedText = wire.MaskReason(text); maskedText == text {
		return text, stored
	}
	return maskedText, shapeOf(maskedText, key, nil)
}
