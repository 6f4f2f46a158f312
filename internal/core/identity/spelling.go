package identity

import (
	"bytes"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Producers spell one name in several ways: orderId, OrderId and order_id. encoding/json takes the first two for the same
// name, and ignores the third. Codecs and rules share this file, so that they agree on both cases.

// Spelling says which members of an object may stand for a name. Each value includes those before it, and prefers them.
type Spelling int

const (
	// Exact is only the name itself.
	Exact Spelling = iota
	// AnyCase is the name in any letter case, as encoding/json finds it.
	AnyCase
	// AnySpelling is also the name with other separators, see Misspells.
	AnySpelling
)

// Fold removes letter case and separators from a name.
func Fold(name string) string { return string(AppendFolded(nil, []byte(name))) }

// AppendFolded appends the Fold of a name.
func AppendFolded(out, name []byte) []byte {
	for _, r := range string(name) {
		switch r {
		case '_', '-', '.', ' ', '$', '@':
		default:
			out = utf8.AppendRune(out, unicode.ToLower(unicode.ToUpper(r))) // σ and ς share only their capital
		}
	}

	return out
}

// Misspells reports whether a member is probably meant as name, although encoding/json does not take it for that.
// .NET's serializers add $type and $id to any object, so those are no misspellings.
func Misspells(member, name string) bool {
	return member != "$type" && member != "$id" && !strings.EqualFold(member, name) && Fold(member) == Fold(name)
}

// FindSpelled is [Find] for a path whose names the body may spell differently. difference names both spellings of the
// first such name, or is empty. If several members fit a name equally well, the reason is Twice.
func FindSpelled(text []byte, path []string, s Spelling) (v []byte, difference, why string) {
	v = bytes.Trim(text, " \t\r\n")
	for i, step := range path {
		parent := v
		v, why = Find(parent, path[i:i+1])

		for next := AnyCase; why == NoMember && next <= s; next++ {
			var member string
			v, member, why = findSimilar(parent, step, next)
			if why != NoMember && difference == "" {
				difference = fmt.Sprintf("the body has %.100q for %q", member, step)
			}
		}
		if why != "" {
			return nil, difference, why
		}
	}

	return v, difference, ""
}

// findSimilar is findMember for an object that lacks the name in any closer spelling than s.
func findSimilar(object []byte, name string, s Spelling) (found []byte, member, why string) {
	similar := strings.EqualFold
	if s == AnySpelling {
		similar = Misspells
	}

	for token, value := range Members(object) {
		other, ok := Unquote(token)
		if !ok || !similar(other, name) {
			continue
		}
		if found != nil {
			return nil, member, Twice
		}
		found = value
		member = other
	}
	if found == nil {
		return nil, "", NoMember
	}

	return found, member, ""
}
