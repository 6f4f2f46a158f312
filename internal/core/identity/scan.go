package identity

import (
	"crypto/sha256"
	"unicode/utf8"
)

// A Scan is what one pass over a JSON body gives both a key rule and the content print. Its zero value is a body that
// was not read. It is not safe for concurrent use.
type Scan struct {
	valid bool // the body is standard JSON in UTF-8; otherwise the other fields are zero
	sum   [sha256.Size]byte
	top   []rawMember
	few   [8]rawMember // the memory of top, for a body with few members
}

// rawMember has the offsets of a member in the body: of its quoted name, and of the end of its value.
type rawMember struct{ name, nameEnd, end int }

// A ScanKeeper is a Message whose content print follows its key.
type ScanKeeper interface {
	// KeptScan returns the same Scan each time, or nil if the body can change or its print may not be needed.
	KeptScan() *Scan
}

func keptScan(m Message) *Scan {
	if keeper, ok := m.(ScanKeeper); ok {
		return keeper.KeptScan()
	}
	return nil
}

// ScanJSON returns nil unless m keeps a Scan, and its body is an object or array of standard JSON in UTF-8. Nil does not
// prove a body invalid: ask [JSON] then.
func ScanJSON(m Message) *Scan {
	s := keptScan(m)
	if s == nil || s.valid {
		return s
	}

	c, _ := canonicals.Get().(*canonical)
	defer c.release()
	if body := m.Body(); !utf8.Valid(body) || !c.document(body) || c.nonFinite {
		return nil
	}

	s.valid = true
	s.sum = c.sum()
	s.top = append(s.few[:0], c.top...)
	return s
}

// Find is the function [Find] for the scanned body, and skips the other members of the top level. s may be nil.
func (s *Scan) Find(body []byte, path []string) (v []byte, why string) {
	if s == nil || len(s.top) == 0 || len(path) == 0 {
		return Find(body, path)
	}

	for _, m := range s.top {
		if !isName(body[m.name:m.nameEnd], path[0]) {
			continue
		}
		if v != nil {
			return nil, Twice
		}
		colon := skipSpace(body, m.nameEnd)
		v = body[colon+1 : m.end]
	}
	if v == nil {
		return nil, NoMember
	}
	return Find(v, path[1:])
}

// valueHashOf is valueHash, which a key rule may have computed already.
func valueHashOf(m Message) [sha256.Size]byte {
	if s := keptScan(m); s != nil && s.valid {
		return s.sum
	}
	return valueHash(m.Body())
}
