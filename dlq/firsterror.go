package dlq

// The last error of a letter can hide what happened: the first attempt timed out after the courier had the request, and
// all others found the courier unavailable. So a retry carries its first error in a header, which the letter keeps.

import (
	"cmp"
	"maps"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// readFirstError sets FirstError from the letter's headers.
func (l *Letter) readFirstError() {
	if first := errorText(l.Message.header(wire.HeaderFirstError)); l.differsFrom(first) {
		l.FirstError = first
	}
}

// differsFrom reports whether an earlier error has another cause than the letter's. The earlier one may be cut.
func (l *Letter) differsFrom(earlier string) bool {
	cause := func(text string) string { return errorkind.Cause(errortext.Failure(text).OfHandler(), l.Key, nil) }

	return earlier != "" && !strings.Contains(l.Error, earlier) && cause(earlier) != cause(l.Error)
}

// keepFirstError gives d, which is a redriven letter that has died again, the first error of that letter. A redrive does
// not send it along, because its consumer may be a program without Sekali.
func (q *tx) keepFirstError(d *death, l *Letter) {
	var first string
	if stored, err := decodeMessage(q.envelope(l.ID, nil)); err == nil {
		first = stored.header(wire.HeaderFirstError)
	}
	first = cmp.Or(first, l.Error)
	if !d.differsFrom(first) {
		return
	}

	m := *d.Message
	m.Headers = map[string]any{}
	maps.Copy(m.Headers, d.Message.Headers)
	m.Headers[wire.HeaderFirstError] = wire.FirstError(first)
	if envelope, err := m.encode(); err == nil { // it could be encoded before
		d.envelope = envelope
	}
}
