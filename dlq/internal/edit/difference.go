package edit

import (
	"bytes"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// difference returns the edit without the parts that a message has already. Applying those would still change the
// letter: a header would lose its type, and the body the fingerprint that its consumer has written.
func (e Edit) difference(m *dead.Message) Edit {
	if bytes.Equal(e.Body, m.Body) {
		e.Body = nil
	}

	e.Remove = slices.DeleteFunc(slices.Clone(e.Remove), func(name string) bool {
		_, has := m.Headers[name]
		_, gets := e.Headers[name]
		return !has && !gets
	})

	e.Headers = maps.Clone(e.Headers)
	maps.DeleteFunc(e.Headers, func(name, value string) bool {
		old, isText := letter.Text(m.Headers[name])
		return isText && old == value
	})

	return e
}

// hasPlaceOf reports whether two versions of a letter go to the same queue and claim.
func hasPlaceOf(l *dead.Letter, other *dead.Letter) bool {
	return l.VirtualHost == other.VirtualHost && l.Queue == other.Queue && l.Consumer == other.Consumer && l.Key == other.Key
}
