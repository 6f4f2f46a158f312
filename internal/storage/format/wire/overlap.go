package wire

import (
	"slices"
	"strings"
)

// CommonKey returns a routing key that two bindings of a topic exchange both match, if there is one.
func CommonKey(a, b string) (key string, found bool) {
	common, found := commonWords(words(a), words(b))
	return strings.ReplaceAll(strings.Join(common, "."), anyWord, "x"), found
}

// anyWord stands for a word that no binding names, so that only a wildcard matches it.
const anyWord = "\x00"

func commonWords(a, b []string) ([]string, bool) {
	beginsWithHash := func(pattern []string) bool { return len(pattern) > 0 && pattern[0] == "#" }
	if beginsWithHash(b) && !beginsWithHash(a) {
		a, b = b, a
	}

	if beginsWithHash(a) {
		if rest, found := commonWords(a[1:], b); found || len(b) == 0 {
			return rest, found
		}
		rest, found := commonWords(a, b[1:]) // the # takes the first word of b
		if b[0] == "#" {
			return rest, found
		}
		return slices.Insert(rest, 0, sampleOf(b[0])), found
	}

	if len(a) == 0 || len(b) == 0 {
		return nil, len(a) == len(b)
	}
	if a[0] == "*" {
		a, b = b, a
	}
	if b[0] != "*" && b[0] != a[0] {
		return nil, false
	}
	rest, found := commonWords(a[1:], b[1:])

	return slices.Insert(rest, 0, sampleOf(a[0])), found
}

func sampleOf(word string) string {
	if word == "*" {
		return anyWord
	}

	return word
}

// Covers reports whether each routing key that a binding matches is also matched by one of the others.
func Covers(others []string, binding string) bool {
	longest := 0
	for _, other := range others {
		longest = max(longest, len(words(other)))
	}

	// The hardest keys to match have unknown words in the place of the wildcards. If a run of such words is longer than
	// a pattern that matches it, a # of that pattern takes a part of the run, and would also take more.
	var coversAll func(key, rest []string) bool
	coversAll = func(key, rest []string) bool {
		if len(rest) == 0 {
			return slices.ContainsFunc(others, func(other string) bool { return Matches(other, strings.Join(key, ".")) })
		}
		if rest[0] != "#" {
			return coversAll(append(key, sampleOf(rest[0])), rest[1:])
		}
		for range longest + 2 {
			if !coversAll(key, rest[1:]) {
				return false
			}
			key = append(key, anyWord)
		}
		return true
	}

	return coversAll(nil, words(binding))
}
