package identity

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// typeBytes is the length of one type in a content print.
const typeBytes = 9

// typeProperty is the AMQP property, which a HeaderLister need not list.
const typeProperty = "amqp-type"

// typeHeaders name the type of a message. Only values of the same place are compared, since each has its own
// vocabulary. The numbers are stored. The routing key is no type: one event can come by two routes.
var typeHeaders = [...]struct {
	place byte
	name  string
}{
	{1, typeProperty}, {1, wire.PropertyType},
	{2, "cloudEvents:type"}, {2, "cloudEvents_type"}, {2, "ce-type"}, {2, "ce_type"},
	{3, "type"},
	{4, "event_type"}, {4, "event-type"}, {4, "eventType"},
	{5, "name"},       // Watermill's CQRS
	{6, "__TypeId__"}, // Spring
	{7, "JMSType"},
}

func isTypeHeader(name, _ string) bool {
	for i := range typeHeaders {
		if want := typeHeaders[i].name; len(name) == len(want) && strings.EqualFold(name, want) {
			return true
		}
	}
	return false
}

// TypeOf returns the first of the usual headers for a message's type, or "".
func TypeOf(m Headers) string {
	for _, h := range typeHeaders {
		if text := headerText(m, h.name); text != "" {
			return text
		}
	}
	return ""
}

// AppendTypes appends the types of a message, as a content print has them.
func AppendTypes(out []byte, m Headers) []byte {
	var listed []string
	lister, lists := m.(HeaderLister)
	if lists { // one pass is cheaper than a search for each name
		listed = lister.HeaderNames("", isTypeHeader)
		slices.Sort(listed)
	}

	var done byte
	for _, h := range typeHeaders {
		name := h.name
		if i := slices.IndexFunc(listed, func(n string) bool { return strings.EqualFold(n, h.name) }); i >= 0 {
			name = listed[i]
		} else if lists && name != typeProperty {
			continue
		}

		if text := headerText(m, name); text != "" && h.place != done {
			sum := sha256.Sum256([]byte(text))
			out, done = append(append(out, h.place), sum[:typeBytes-1]...), h.place
		}
	}
	return appendTopic(out, m)
}

func headerText(m Headers, name string) string {
	value, ok := m.Header(name)
	if !ok {
		return ""
	}

	return plain(value)
}

// guessed are the places that can differ between true copies: type and name may mean anything, and __TypeId__ is a
// class of the sender. A func of the user overrules them.
var guessed = []byte{3, 5, 6}

// placeDispatched marks a content print whose consumer chooses its handler by the type, so that no place is guessed.
// The number is stored. Older releases skip it.
const placeDispatched = 10

// Dispatched returns the content print for a consumer that chooses its handler by the type, as a CQRS processor does.
func Dispatched(content []byte) []byte {
	if parse(content).method != methodCustom { // all places count already
		return content
	}

	content, origin := cutOrigin(content)
	mark := [typeBytes]byte{placeDispatched}

	return origin.Stamp(slices.Concat(content, mark[:]))
}

// HasOtherType reports whether the type of a message differs from the type in a content print.
func HasOtherType(content []byte, m Headers) bool {
	return typesDiffer(parse(content).types, AppendTypes(nil, m), false)
}

// ErrOtherType is the cause of a conflict between two types.
var ErrOtherType = errors.New(errortext.OtherType)

// TypeConflictError is ErrOtherType with what the stored claim says about the first message.
type TypeConflictError struct {
	// Stored is the claim's content print.
	Stored []byte
}

func (TypeConflictError) Error() string { return ErrOtherType.Error() }
func (TypeConflictError) Unwrap() error { return ErrOtherType }

// Difference returns a header in which a message differs from the first one, and its two values. The claim has only a hash of
// the first value, so that value is "" unless it is among the candidates. header is "" if none differs.
func (c TypeConflictError) Difference(m Headers, candidates []string) (header, first, own string) {
	stored := parse(c.Stored).types
	for _, h := range slices.Concat(routeHeaders[:], typeHeaders[:]) {
		chunk := place(stored, h.place)
		isStored := func(text string) bool {
			sum := sha256.Sum256([]byte(text))
			return bytes.Equal(chunk[1:], sum[:typeBytes-1])
		}

		own = headerText(m, h.name)
		if chunk == nil || own == "" || isStored(own) {
			continue
		}
		if i := slices.IndexFunc(candidates, isStored); i >= 0 {
			first = candidates[i]
		}
		return h.name, first, own
	}

	return "", "", ""
}

func typesDiffer(a, b []byte, custom bool) bool {
	overruled := custom && place(a, placeDispatched) == nil && place(b, placeDispatched) == nil
	for x := range slices.Chunk(a, typeBytes) {
		if overruled && slices.Contains(guessed, x[0]) {
			continue
		}
		for y := range slices.Chunk(b, typeBytes) {
			if x[0] == y[0] && !bytes.Equal(x, y) {
				return true
			}
		}
	}
	return false
}
