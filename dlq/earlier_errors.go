package dlq

// The last error of a letter can hide what happened: one attempt timed out after the courier had the request, and all
// others found the courier unavailable. So a retry carries its first error in a header, and in another header the
// first error with a different cause. The letter keeps both.

import (
	"cmp"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// readEarlierErrors sets FirstError and OtherError from the letter's headers.
func (l *Letter) readEarlierErrors() {
	if first := errorText(l.Message.header(wire.HeaderFirstError)); differs(first, l.Error) {
		l.FirstError = first
	}
	if other := errorText(l.Message.header(wire.HeaderOtherError)); differs(other, l.Error) {
		l.OtherError = other
	}
}

// differs reports whether two errors of a letter have different causes. An empty text is no error.
func differs(earlier, later string) bool {
	return earlier != "" && later != "" && !wire.SameCause(earlier, later)
}

// keepEarlierErrors gives d, which is a redriven letter that has died again, the earlier errors of that letter. A redrive
// does not send them along, because its consumer may be a program without Sekali.
func (q *tx) keepEarlierErrors(d *death, l *Letter) {
	stored, err := decodeMessage(q.envelope(l.ID, nil))
	if err != nil {
		stored = &Message{}
	}

	first := cmp.Or(stored.header(wire.HeaderFirstError), l.Error)
	later := []string{
		stored.header(wire.HeaderOtherError), l.Error,
		d.Message.header(wire.HeaderFirstError), d.Message.header(wire.HeaderOtherError), d.Error,
	}
	other := slices.IndexFunc(later, func(text string) bool { return differs(first, text) })
	if other < 0 {
		return
	}

	m := *d.Message
	m.Headers = map[string]any{}
	maps.Copy(m.Headers, d.Message.Headers)
	m.Headers[wire.HeaderFirstError] = wire.FirstError(first)
	m.Headers[wire.HeaderOtherError] = wire.FirstError(later[other])
	if envelope, err := m.encode(); err == nil { // it could be encoded before
		d.envelope = envelope
	}
}
