package service

import (
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// Limits of the search for a value in a body.
const (
	maxWrappers = 4
	maxElements = 3 // of each array; Celery's has three
)

// place is an object inside a body that may be the value.
type place struct {
	pointer string
	member  string // of the top level, that leads here
	named   bool   // each member on the way is the only one, or has a name for payloads
	list    bool   // it is in a list, and pointer leads to that

	matched  int  // fields that it has
	gained   int  // of those, the ones that are missing in the value, and not empty here
	required int  // of those, the ones that are not optional
	business int  // gained fields that no envelope has
	read     bool // UnmarshalJSON seems to have taken a field from here
}

// beats prefers the place that explains more, and then the earlier one.
func (p place) beats(other place) bool {
	rank := func(p place) []int {
		return []int{bit(p.read), bit(p.gained > 0), bit(p.named && p.matched > 0), p.gained, p.matched}
	}

	return slices.Compare(rank(p), rank(other)) > 0
}

func bit(b bool) int {
	if b {
		return 1
	}

	return 0
}

// search returns the place that looks most like the value, outside of what the type has read.
func (s *survey) search(text []byte) (best place) {
	if text[0] != '{' {
		return s.visit(text, place{named: true}, 0)
	}

	for _, m := range s.members {
		if !mayWrap(m.value) || !s.failed && s.find(m.name) >= 0 {
			continue
		}

		p := place{member: m.name, named: s.holdsPayload(m.name, s.envelope, len(s.members))}
		if !p.named && s.business > 0 {
			continue
		}

		p.pointer = "/" + escapeStep(m.name)
		if found := s.visit(m.value, p, 1); found.beats(best) {
			best = found
		}
	}

	return best
}

func mayWrap(value []byte) bool { return value[0] == '{' || value[0] == '[' || embedded(value) != nil }

// holdsPayload judges a member by its name. Its object is the envelope e, or nil, and has size members.
func (s *survey) holdsPayload(name string, e *envelope, size int) bool {
	if e != nil {
		return slices.Contains(e.payload, name)
	}

	name = identity.Fold(name)
	return size == 1 || payloadNames[name] || name == s.name
}

// visit returns the best place in a value that stands at p.
func (s *survey) visit(value []byte, p place, depth int) (best place) {
	if inner := embedded(value); inner != nil {
		value = inner
	}

	descend := func(step string, value []byte, named bool) {
		if depth >= maxWrappers || !mayWrap(value) {
			return
		}

		inner := p
		if inner.named = p.named && named; !p.list {
			inner.pointer += "/" + escapeStep(step)
		}
		if found := s.visit(value, inner, depth+1); found.beats(best) {
			best = found
		}
	}

	// An array of objects is a list, unless it has the arguments of a call: Celery's are "args", or in another array.
	for i, element := range identity.Elements(value) {
		if i == maxElements {
			break
		}
		if i == 0 && element[0] == '{' && p.member != "args" && (p.member != "" || depth == 0) {
			p.list = true
		}
		descend(strconv.Itoa(i), element, true)
	}

	members := membersOf(value)
	if found := s.score(members, p); found.beats(best) {
		best = found
	}

	e := envelopeOf(members)
	for _, m := range members {
		if s.failed || s.find(m.name) < 0 {
			descend(m.name, m.value, s.holdsPayload(m.name, e, len(members)))
		}
	}

	return best
}

var emptyValues = set(`null false 0 "" [] {}`)

// score counts the fields in the members of the object at p.
func (s *survey) score(members []member, p place) place {
	for _, m := range members {
		i := s.find(m.name)
		if i < 0 {
			continue
		}

		p.matched++
		p.read = p.read || s.origins[i] == fromMethod
		isWanted := s.fields[i].purpose != forORM // any object may have an id and timestamps
		if isWanted && s.origins[i] == missing && !emptyValues[string(m.value)] {
			p.gained++
			p.required += bit(!s.fields[i].optional)
			p.business += bit(!s.fields[i].metadata)
		}
	}

	return p
}
