package query

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// searchedBody is how much of a body is searched.
const searchedBody = 4 << 20

// matchMessages keeps the candidates that have the text and the headers. It holds one message at a time.
func (s *search) matchMessages(q *store.Tx, candidates []int64) (ids []int64) {
	want := needle{letter.NewNeedle(s.query.Text)}
	inScalar := mayBeInScalar(s.query.Text)
	bodyColumn := "NULL"
	var args []any
	if s.query.Text != "" {
		var mayMatch string
		mayMatch, args = bodySieve(q.Dialect, s.query.Text)
		bodyColumn = fmt.Sprintf("CASE WHEN %s THEN substr(body, 1, %d) END", mayMatch, searchedBody+1)
	}
	statement := "SELECT id, message_key, error_text, envelope, " + bodyColumn + " FROM sekali_dead_letters WHERE id IN ?" + s.orderBy()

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

		var l dead.Letter
		var envelope, body []byte
		if scan(&last, &l.Key, &l.Error, &envelope, &body); q.Err != nil {
			return
		}
		if body == nil && !inScalar && !want.In(l.Key) && !want.In(l.Error) && !want.In(string(envelope)) {
			return // most letters end here, and decoding is slow
		}
		if l.Message, q.Err = dead.Decode(envelope); q.Err != nil {
			q.Err = fmt.Errorf("letter %d: %w", last, q.Err)
			return
		}
		if !s.query.Filter.match(&l) {
			return
		}

		found, truncated := want.InBody(body, searchedBody)
		found = found || want.inEnvelope(&l) && want.inEnvelope(withoutSecrets(&l))
		if _, _, inParts := dead.CutSplit(envelope); inParts && !found {
			splitEnvelope = envelope
			return
		}
		note(last, found, truncated)
	}, statement, append(args, candidates)...)

	if splitEnvelope != nil {
		found, truncated := want.InBody(q.WholeBody(last, splitEnvelope, nil), searchedBody)
		note(last, found, truncated)
	}

	return ids
}

// mayBeInScalar reports whether a text can be part of a number, a time or a truth value. An envelope has headers of these
// types in binary, and all others as they are.
func mayBeInScalar(text string) bool {
	const truthValues = "true false"
	text = strings.ToLower(text)

	return strings.Trim(text, "0123456789+-.:@etz") == "" || strings.Contains(truthValues, text)
}

// needle looks for a text in the parts of a letter.
type needle struct{ letter.Needle }

func (n needle) inEnvelope(l *dead.Letter) bool {
	inName := slices.ContainsFunc(searchedNames(l.Key, l.Message), func(name letter.Named) bool { return n.In(name.Text) })

	return inName || n.In(l.Error) || n.inHeader(l.Message.Headers)
}

// withoutSecrets masks the letter, so that no one can spell out a secret by searching for its beginnings.
func withoutSecrets(l *dead.Letter) *dead.Letter {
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
