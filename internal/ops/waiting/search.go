package waiting

import (
	"maps"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// SearchedBody is how many bytes of a body are searched for Query.Text.
const SearchedBody = 64 << 10

// sieve lets the database rule out the rows that cannot have the Key.
func (query Query) sieve() (s outboxrow.Sieve) {
	if query.Key == "" {
		return s
	}
	mentions, args := outboxrow.Mentions(query.Key)

	return s.And("("+mentions+" OR uuid = ?)", append(args, url.QueryEscape(query.Key))...)
}

// search checks the Key and the Text of a Query in one transaction.
type search struct {
	q      *sqldb.Tx
	query  Query
	needle letter.Needle

	truncated []position // of the rows that did not match as far as their bodies were read
}

func newSearch(q *sqldb.Tx, query Query) *search {
	return &search{q: q, query: query, needle: letter.NewNeedle(query.Text)}
}

// confirm returns the candidates that match. It holds one body at a time.
func (s *search) confirm(t table, candidates []position) []position {
	if s.query.Key == "" && s.query.Text == "" {
		return candidates
	}

	bodyBytes := 0
	if s.query.Text != "" {
		bodyBytes = SearchedBody + 1
	}

	matches := make(map[int64]bool)
	t.each(s.q, candidates, bodyBytes, func(row outboxrow.Waiting) {
		if !s.hasKey(row) {
			return
		}

		found, truncated := s.needle.InBody(row.Body, SearchedBody)
		matches[row.ID] = found || s.inEnvelope(row)
		if truncated && !matches[row.ID] {
			s.truncated = append(s.truncated, positionOf(row.Place, t.source))
		}
	})

	return slices.DeleteFunc(candidates, func(p position) bool { return !matches[p.id] })
}

func (s *search) hasKey(row outboxrow.Waiting) bool {
	key := s.query.Key
	if key == "" || outboxrow.Decode(row.UUID) == key {
		return true
	}

	return outboxrow.Relate(key, row.EventID, row.Topic, row.Metadata, new(letter.Unsent))
}

// inEnvelope searches masked headers, so that no one can spell out a secret by searching for its beginnings.
func (s *search) inEnvelope(row outboxrow.Waiting) bool {
	names := []string{row.Lane, outboxrow.Decode(row.EventID), outboxrow.Decode(row.UUID)}
	if row.Name != outboxrow.RetryName {
		names = append(names, row.Name)
	}
	if slices.ContainsFunc(names, s.needle.In) {
		return true
	}
	if !s.needle.In(outboxrow.Decode(row.Metadata)) { // most rows end here, and masking is slow
		return false
	}

	msg, stored := outboxrow.Message("", "", row.Metadata, nil)
	values := slices.Collect(maps.Values(secret.Metadata(msg.Metadata)))

	return s.needle.In(stored.Get(outboxrow.RetryKey)) || slices.ContainsFunc(values, s.needle.In)
}
