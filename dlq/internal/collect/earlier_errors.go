package collect

import (
	"cmp"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// keepEarlierErrors gives d, which is a redriven letter that has died again, the earlier errors of that letter. A redrive
// does not send them along, because its consumer may be a program without Sekali.
func keepEarlierErrors(q *store.Tx, d *dead.Death, l *dead.Letter) {
	stored, err := dead.Decode(q.Envelope(l.ID, nil))
	if err != nil {
		stored = &dead.Message{}
	}

	first := cmp.Or(dead.Header(stored, wire.HeaderFirstError), l.Error)
	later := []string{
		dead.Header(stored, wire.HeaderOtherError), l.Error,
		dead.Header(d.Message, wire.HeaderFirstError), dead.Header(d.Message, wire.HeaderOtherError), d.Error,
	}
	other := slices.IndexFunc(later, func(text string) bool { return dead.Differs(first, text) })
	if other < 0 {
		return
	}

	m := *d.Message
	m.Headers = map[string]any{}
	maps.Copy(m.Headers, d.Message.Headers)
	m.Headers[wire.HeaderFirstError] = wire.FirstError(first)
	m.Headers[wire.HeaderOtherError] = wire.FirstError(later[other])
	if envelope, err := dead.Encode(&m); err == nil { // it could be encoded before
		d.Envelope = envelope
	}
}
