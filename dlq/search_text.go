package dlq

import (
	"fmt"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// searchedBody is how much of a body is searched.
const searchedBody = 4 << 20

// matchMessages keeps the candidates that have the text and the headers. It holds one message at a time.
func (s *search) matchMessages(q *tx, candidates []int64) (ids []int64) {
	want, limit := needle{letter.NewNeedle(s.query.Text)}, 0
	if s.query.Text != "" {
		limit = searchedBody + 1
	}
	columns := fmt.Sprintf("id, message_key, error_text, envelope, substr(body, 1, %d)", limit)

	note := func(id int64, found, truncated bool) {
		if found {
			ids = append(ids, id)
		} else if truncated {
			s.truncated = append(s.truncated, id)
		}
	}

	// The parts of a body need a statement of their own, so such a letter ends the step. splitEnvelope is its envelope.
	var splitEnvelope []byte
	var last int64
	q.Each(func(scan func(...any)) {
		if last != 0 && (splitEnvelope != nil || len(ids) == s.wanted() || s.late()) {
			s.reached = last
			return
		}

		var l Letter
		var envelope, body []byte
		if scan(&last, &l.Key, &l.Error, &envelope, &body); q.Err != nil {
			return
		}
		if l.Message, q.Err = decodeMessage(envelope); q.Err != nil {
			q.Err = fmt.Errorf("letter %d: %w", last, q.Err)
			return
		}
		if !s.query.Filter.match(&l) {
			return
		}

		found, truncated := want.InBody(body, searchedBody)
		found = found || want.inEnvelope(&l) && want.inEnvelope(l.withoutSecrets())
		if _, _, inParts := cutSplit(envelope); inParts && !found {
			splitEnvelope = envelope
			return
		}
		note(last, found, truncated)
	}, "SELECT "+columns+" FROM sekali_dead_letters WHERE id IN ?"+s.orderBy(), candidates)

	if splitEnvelope != nil {
		found, truncated := want.InBody(q.wholeBody(last, splitEnvelope, nil), searchedBody)
		note(last, found, truncated)
	}

	return ids
}

// needle looks for a text in the parts of a letter.
type needle struct{ letter.Needle }

func (n needle) inEnvelope(l *Letter) bool {
	inName := slices.ContainsFunc(searchedNames(l.Key, l.Message), func(name letter.Named) bool { return n.In(name.Text) })

	return inName || n.In(l.Error) || n.inHeader(l.Message.Headers)
}

// withoutSecrets masks the letter, so that no one can spell out a secret by searching for its beginnings.
func (l *Letter) withoutSecrets() *Letter {
	l.Error, l.Message.Headers = wire.MaskReason(l.Error), secret.Headers(l.Message.Headers)
	return l
}

func (n needle) inHeader(value any) bool {
	switch value := value.(type) {
	case []any:
		return slices.ContainsFunc(value, n.inHeader)
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Values(value)), n.inHeader)
	}
	text, _ := letter.Text(value)

	return n.In(text)
}
