package identity

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Headers are those of a message, by their exact names.
type Headers interface {
	Header(name string) (any, bool)
}

// HeaderLister is implemented by Headers that know their names. Only then can letter case be ignored.
type HeaderLister interface {
	// HeaderNames returns the names for which match(name, want) holds. A name can come twice.
	HeaderNames(want string, match HeaderMatch) []string
}

// HeaderMatch compares two header names.
type HeaderMatch func(name, want string) bool

// HeaderNames implements HeaderLister for one map.
func HeaderNames[V any](headers map[string]V, want string, match HeaderMatch) (names []string) {
	for name := range headers {
		if match(name, want) {
			names = append(names, name)
		}
	}
	return names
}

// Header returns the header with exactly this name, or else in any letter case. It fails if those differ in value.
func Header(m Headers, name string) (value any, ok bool, err error) {
	if value, ok = m.Header(name); ok {
		return value, true, nil
	}
	return HeaderInAnyCase(m, name)
}

// HeaderInAnyCase is Header for a message that lacks the exact name.
func HeaderInAnyCase(m Headers, name string) (value any, ok bool, err error) {
	names := find(m, name, sameLetters)
	for _, other := range names {
		v, _ := m.Header(other)
		if ok && plain(v) != plain(value) {
			return nil, false, fmt.Errorf("headers %q and %q have different values", names[0], other)
		}
		value, ok = v, true
	}
	return value, ok, nil
}

// SimilarHeaders returns the names that differ from name by more than letter case, but only in separators: eventId for
// event_id.
func SimilarHeaders(m Headers, name string) []string { return find(m, name, respelled) }

func find(m Headers, name string, match HeaderMatch) []string {
	lister, ok := m.(HeaderLister)
	if !ok {
		return nil
	}

	names := lister.HeaderNames(name, match)
	slices.Sort(names)
	return names
}

func sameLetters(name, want string) bool {
	return len(name) == len(want) && strings.EqualFold(name, want)
}

func respelled(name, want string) bool {
	a, b := name, want
	for _, prefix := range [...]string{"x-", "X-"} {
		a, b = strings.TrimPrefix(a, prefix), strings.TrimPrefix(b, prefix)
	}

	for a != "" && b != "" && strings.EqualFold(a[:1], b[:1]) {
		a, b = strings.TrimLeft(a[1:], "_-."), strings.TrimLeft(b[1:], "_-.")
	}
	return a == "" && b == "" && !sameLetters(name, want)
}

// Integer returns the digits of a floating-point value that is a whole number. JavaScript sends large integers so.
func Integer(value any) (digits string, ok bool) {
	var f float64
	switch v := value.(type) {
	case float32:
		f = float64(v)
	case float64:
		f = v
	default:
		return "", false
	}

	if f != math.Trunc(f) || math.Abs(f) >= 1<<63 {
		return "", false
	}
	return strconv.FormatInt(int64(f), 10), true
}

func plain(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case string:
		return v
	case []byte:
		return string(v)
	}

	if digits, ok := Integer(value); ok {
		return digits
	}
	return fmt.Sprint(value)
}

// EventPrefixes are the forms in which CloudEvents attributes come as headers: the two of the AMQP binding, then those
// of the HTTP and Kafka bindings. Knative sends none; the header specversion then says that it is a CloudEvent.
// https://github.com/cloudevents/spec/blob/main/cloudevents/bindings/amqp-protocol-binding.md
var EventPrefixes = []string{"cloudEvents:", "cloudEvents_", "ce-", "ce_"}

// KeyChooser is a key rule that stands for another one, depending on the message. M is inbox.Message and K inbox.Key.
type KeyChooser[M, K any] interface {
	KeyFor(m M) (K, error)
}
