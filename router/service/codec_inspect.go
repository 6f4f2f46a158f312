package service

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// doubt says why a value may not be what the producer meant, and what to do. Its zero value is no doubt.
type doubt struct {
	text   string
	refuse bool // the misreading is evident
}

// inspect compares a value with the JSON that it was decoded from, which stands at pointer in the body. failed says that
// decoding ended with an error.
func inspect(text []byte, v reflect.Value, pointer string, failed bool) doubt {
	s := shapeOf(v.Type())
	if len(s.fields) == 0 {
		return inspectOther(text, v, pointer, failed)
	}

	// An envelope can fill all fields only with its own id or type.
	full := !failed && !slices.ContainsFunc(s.fields, func(f field) bool { return f.isZero(v) })
	if full && slices.ContainsFunc(s.fields, func(f field) bool { return !f.metadata }) {
		return doubt{}
	}

	// A member that fills a field is never searched, so such a body can be doubtful only as a well-known envelope.
	if !failed && !s.fitsEnvelope && s.hasEveryMember(text) {
		return doubt{}
	}

	top := newSurvey(s, v, text, pointer, failed)
	if top.modelsEnvelope() {
		return doubt{}
	}

	return top.judge(top.search(text))
}

// inspectOther is inspect for a type without fields.
func inspectOther(text []byte, v reflect.Value, pointer string, failed bool) doubt {
	if failed {
		top := survey{shape: shapeOf(v.Type()), kind: v.Type(), pointer: pointer}
		if top.envelope = envelopeOf(membersOf(text)); top.envelope != nil {
			return doubt{top.explain(place{}), true}
		}

		return doubt{}
	}

	var first doubt
	if v.Kind() != reflect.Slice || shapeOf(v.Type()).custom || len(shapeOf(v.Type().Elem()).fields) == 0 {
		return first
	}

	for i, element := range identity.Elements(text) {
		d := inspect(element, v.Index(i), fmt.Sprintf("%s/%d", pointer, i), false)
		if d.refuse {
			return doubt{fmt.Sprintf("element %d is an envelope, which no Codec unwraps in a list: give %s the fields "+
				"of the envelope, or send one message for each value", i, typeName(v.Type().Elem())), true}
		}
		first = cmp.Or(first, d)
	}

	return first
}

// origin says how a field got its value.
type origin int

const (
	missing origin = iota
	fromMember
	fromMethod // UnmarshalJSON has set it, without a member of its name
)

// survey is the top level of a body, compared with the fields of a type.
type survey struct {
	*shape

	kind    reflect.Type
	pointer string
	failed  bool

	members  []member
	envelope *envelope // nil unless it is a well-known one
	origins  []origin  // of each field
	filled   int       // fields that are not missing
	business int       // filled fields that no envelope has
}

func newSurvey(s *shape, v reflect.Value, text []byte, pointer string, failed bool) *survey {
	top := &survey{shape: s, kind: v.Type(), pointer: pointer, failed: failed, members: membersOf(text)}
	top.envelope, top.origins = envelopeOf(top.members), make([]origin, len(s.fields))

	for _, m := range top.members {
		if i := s.find(m.name); i >= 0 && (!failed || !s.fields[i].isZero(v)) {
			top.origins[i] = fromMember
		}
	}
	for i, f := range s.fields {
		if top.origins[i] == missing && !f.isZero(v) {
			top.origins[i] = fromMethod
		}
		if top.origins[i] != missing {
			top.filled++
			if !f.metadata {
				top.business++
			}
		}
	}

	return top
}

// modelsEnvelope reports whether the type has a field for the payload of a well-known envelope.
func (s *survey) modelsEnvelope() bool {
	return s.envelope != nil && slices.ContainsFunc(s.envelope.payload, func(name string) bool {
		i := s.find(name)
		return i >= 0 && (!s.failed || s.origins[i] != missing)
	})
}

// judge weighs the best place against the top level.
func (s *survey) judge(p place) doubt {
	switch {
	case p.read:
		return doubt{}
	case p.gained > 0 && s.evident(p), p.matched > 0 && s.failed && (s.envelope != nil || len(s.members) == 0):
		return doubt{s.explain(p), true}
	case s.envelope != nil && p.matched == 0 && s.emptyEnvelope():
		return doubt{s.explain(p), true}
	case s.failed && len(s.members) == 0 && !s.custom:
		return doubt{"it is no object: set the Codec to service.JSONAt with the pointer to the value, such as \"/0\" with a " +
			"slice type for the arguments of a Celery task, or correct the producer", true}
	case s.envelope != nil && p.named && !s.failed && (p.gained > 0 || p.matched >= s.filled && !s.custom):
		return doubt{s.explain(p) + "; to read the envelope itself, give the type a field for its payload", true}
	case p.gained > 0:
		return doubt{text: s.explain(p) + "; if the value is right, give the type a field for that member"}
	}

	return doubt{}
}

// evident reports whether a place that has missing fields is surely the value, and not a part of it with similar names.
func (s *survey) evident(p place) bool {
	switch {
	case s.failed:
		return p.named || s.business == 0 && p.gained > 1
	case p.named && s.filled == 0:
		return true
	case p.named && s.envelope != nil: // the type may be meant for the attributes, of which some are optional
		return p.business > 0 || p.matched == len(s.fields)
	case p.named:
		return p.gained > s.business && (p.required > 0 || p.gained > 1)
	}

	// Any other member may be a customer or an address, unless the rest of the body only describes it.
	bare, announced := true, false
	for _, m := range s.members {
		if name := identity.Fold(m.name); m.name != p.member {
			bare = bare && metadataNames[name]
			announced = announced || typeNames[name] && s.find(m.name) < 0
		}
	}

	return p.required > 1 && (bare || s.filled == 0) || p.required > 0 && bare && announced
}

// emptyEnvelope reports whether the type takes nothing from a well-known envelope but its id, and needs more.
func (s *survey) emptyEnvelope() bool {
	needs := s.filled == 0
	for i, f := range s.fields {
		if s.origins[i] != missing && identity.Fold(f.name) != "id" {
			return false
		}
		isRequired := !f.optional && !f.metadata && f.purpose != forORM
		needs = needs || s.origins[i] == missing && isRequired
	}

	return needs
}

// explain names the codec that reads the value at a place.
func (s *survey) explain(p place) string {
	t, what := typeName(s.kind), "the value is wrapped"
	if s.envelope != nil {
		what = "it is " + s.envelope.name
	}
	if p.matched == 0 {
		p.pointer = "/" + s.envelope.payload[0]
	}

	codec := codecFor(t, s.pointer+p.pointer)
	switch {
	case s.envelope == cloudEvent && s.pointer == "":
		codec = "service.CloudEvents[" + t + "]{}"
	case p.list:
		what, codec = "it is a list of values", codecFor("[]"+t, s.pointer+p.pointer)+", on a topic of that type"
	case strings.HasSuffix(p.pointer, "/before"): // a delete; all other changes have the row in "after"
		codec = codecFor(t, s.pointer+p.pointer[:len(p.pointer)-len("before")]+"after")
	}

	return what + ": set the Codec to " + codec
}
