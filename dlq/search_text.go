package dlq

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// searchedBody is how much of a body is searched.
const searchedBody = 4 << 20

// matchMessages keeps the candidates that have the text and the headers. It holds one message at a time.
func (s *search) matchMessages(q *tx, candidates []int64) (ids []int64) {
	want, limit := needle(strings.ToLower(s.query.Text)), 0
	if want != "" {
		limit = searchedBody + 1
	}
	columns := fmt.Sprintf("id, message_key, error_text, envelope, substr(body, 1, %d)", limit)

	var last int64
	q.Each(func(scan func(...any)) {
		if last != 0 && (len(ids) == s.missing() || s.late()) {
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

		found, truncated := want.inBody(body)
		if found || want.inEnvelope(&l) && want.inEnvelope(l.withoutSecrets()) {
			ids = append(ids, last)
		} else if truncated {
			s.truncated++
		}
	}, "SELECT "+columns+" FROM sekali_dead_letters WHERE id IN ?"+s.orderBy(), candidates)

	return ids
}

// needle is a text in lower case.
type needle string

func (n needle) in(text string) bool { return strings.Contains(strings.ToLower(text), string(n)) }

func (n needle) inEnvelope(l *Letter) bool {
	m, p := l.Message, &l.Message.Properties
	texts := []string{l.Key, l.Error, m.UUID, m.RoutingKey, p.MessageID, p.CorrelationID, p.Type}

	return slices.ContainsFunc(texts, n.in) || n.inHeader(m.Headers)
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

	return n.in(text)
}

func (n needle) inBody(body []byte) (found, truncated bool) {
	truncated, body = len(body) > searchedBody, body[:min(len(body), searchedBody)]
	text, err := identity.Text(body)
	if err != nil {
		text = body
	}

	truncated = truncated || len(text) > searchedBody || errors.Is(err, identity.ErrTooLarge)
	text = text[:min(len(text), searchedBody)]

	return n.in(string(text)) || bytes.ContainsRune(text, '\\') && n.in(unescapeJSON(text)), truncated
}

// unescapeJSON resolves the escapes of printable characters: Python writes ü as \u00fc, and PHP writes / as \/.
func unescapeJSON(b []byte) string {
	text := make([]byte, 0, len(b))
	for len(b) > 0 {
		switch r, ok := unicodeEscape(b); {
		case ok:
			b = b[len(`\u0000`):]
			if low, ok := unicodeEscape(b); ok && utf16.IsSurrogate(r) {
				r, b = utf16.DecodeRune(r, low), b[len(`\u0000`):]
			}
			text = utf8.AppendRune(text, r)
		case len(b) > 1 && b[0] == '\\' && strings.IndexByte(`"\/`, b[1]) >= 0:
			text, b = append(text, b[1]), b[2:]
		default:
			text, b = append(text, b[0]), b[1:]
		}
	}

	return string(text)
}

func unicodeEscape(b []byte) (rune, bool) {
	if len(b) < len(`\u0000`) || b[0] != '\\' || b[1] != 'u' {
		return 0, false
	}

	var unit [2]byte
	_, err := hex.Decode(unit[:], b[2:6])

	return rune(unit[0])<<8 | rune(unit[1]), err == nil
}
