package trace

// The rule join(json:/order, json:/state) makes keys such as 1234|paid, see inbox.FrameKey. An operator knows only the part
// 1234. The keys that begin with it are neighbours in the primary key of the claims, so one short range has them all.
//
// If the order is the second part, as in order.paid|1234, each first part has a range of its own. The search then skips from
// one first part to the next. That is cheap for a few event types, and must end somewhere if the first part is a customer.

import (
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// maxFirstParts is behind how many first parts a search looks for a second part.
	maxFirstParts = 200

	separator = "|"
	// innerSeparator is the separator within a part. KeyBy puts the type before a key that may have parts of its own.
	innerSeparator = "~1"
)

var unescapePart = strings.NewReplacer("~0", "~", innerSeparator, separator)

// mayHaveParts reports whether a key rule can make keys of several parts: with a join, or with a function such as KeyBy's.
func mayHaveParts(rule string) bool {
	return strings.Contains(rule, "join(") || strings.Contains(rule, "func:")
}

// hasPart reports whether text is one of several parts of a stored key.
func hasPart(key, text string) bool {
	key = wire.BaseKey(key)
	if !strings.Contains(key, separator) {
		return false
	}

	for part := range strings.SplitSeq(key, separator) {
		part = unescapePart.Replace(part)
		if part == text || hasPart(part, text) {
			return true
		}
	}

	return false
}

// beginningWith returns the range of the keys with a prefix, which must end with an ASCII character.
func beginningWith(prefix string) sqldb.KeyRange {
	end := []byte(prefix)
	end[len(end)-1]++

	return sqldb.KeyRange{From: prefix, Below: string(end)}
}

// justAfter returns the next possible key. A stored key has no character that sorts before the space.
func justAfter(key string) string { return key + " " }

// partSearch finds the keys of one consumer that have a text as a part.
type partSearch struct {
	reader         sqldb.KeyReader
	consumer, text string
	// limit is how many keys are wanted. found can have more.
	limit int
	found []string
}

// spellings returns the text as a part of a key, and as a part of a part.
func (s *partSearch) spellings() (outer, inner string) {
	outer = inbox.FrameKey(s.text)
	return outer, inbox.FrameKey(outer)
}

func (s *partSearch) keep(keys ...string) {
	for _, key := range keys {
		if hasPart(key, s.text) && !slices.Contains(s.found, key) {
			s.found = append(s.found, key)
		}
	}
}

// foundAsFirstPart reports that the consumer's keys begin with such texts, so that no one will miss their second parts.
func (s *partSearch) foundAsFirstPart() bool {
	outer, _ := s.spellings()
	return slices.ContainsFunc(s.found, func(key string) bool { return strings.HasPrefix(key, outer+separator) })
}

// readAll finds the text in any place, and with any collation, but reads all claims of the consumer.
func (s *partSearch) readAll() error {
	outer, inner := s.spellings()
	return s.reader.Containing(s.consumer, slices.Compact([]string{outer, inner}), func(key string) bool {
		s.keep(key)
		return len(s.found) <= s.limit
	})
}

// readRanges finds the text as the first or the second part. complete is false if there are more than maxFirstParts.
func (s *partSearch) readRanges() (complete bool, err error) {
	unfinished, complete, err := s.skipThroughFirstParts()
	if err != nil {
		return false, err
	}

	outer, inner := s.spellings()
	ranges := []sqldb.KeyRange{beginningWith(outer + separator)}
	for _, first := range unfinished {
		key := first + separator + outer
		ranges = append(ranges,
			sqldb.KeyRange{From: key, Below: justAfter(key)},
			beginningWith(key+separator),
			beginningWith(key+wire.RedriveMark),
			beginningWith(first+separator+inner+innerSeparator),
		)
	}

	keys, err := s.reader.InRanges(s.consumer, s.limit+1, ranges...)
	s.keep(keys...)

	return complete, err
}

// skipThroughFirstParts reads a window of keys at a time, so that first parts with few keys share a statement. Only the last
// first part of a window can have further keys. It skips those, and returns that part as unfinished.
func (s *partSearch) skipThroughFirstParts() (unfinished []string, complete bool, err error) {
	const window = maxFirstParts + 1
	seen := make(map[string]bool)

	for from := ""; ; {
		keys, err := s.reader.InRanges(s.consumer, window, sqldb.KeyRange{From: from})
		if err != nil {
			return nil, false, err
		}

		for _, key := range keys {
			first, _, _ := strings.Cut(key, separator)
			seen[first] = true
			if len(seen) > maxFirstParts {
				return unfinished, false, nil
			}
			s.keep(key)
		}
		if len(keys) < window {
			return unfinished, true, nil
		}

		first, _, hasParts := strings.Cut(keys[window-1], separator)
		from = justAfter(first)
		if hasParts {
			unfinished = append(unfinished, first)
			from = beginningWith(first + separator).Below
		}
	}
}
