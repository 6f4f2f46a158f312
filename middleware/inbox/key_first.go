package inbox

import (
	"errors"
	"fmt"
	"strings"
)

// DefaultKey is the rule of a consumer that gives none: "header:event_id,
// cloudevents, message-id". Every protocol and JMS can send a header event_id.
// The message ID comes last, because many clients create a new one when they
// send a message again. If two producers may use the same event_id for
// different things, choose a join.
var DefaultKey = FirstOf(headerKey{name: "event_id"}, cloudEventsKey{}, messageIDKey{})

// FirstOf returns a Key that tries the given ones in order, and takes the first key that the message has. Use it to
// combine a func with a rule: FirstOf(KeyFunc("order", f), DefaultKey). In a rule for [ParseKey], a comma does the same.
//
// If no Key finds one, the error wraps [ErrNoKey] and has the reason of each. Any other error ends the search, and so
// does [Skip]. Nil Keys are left out. If all are nil, so is the result.
func FirstOf(keys ...Key) Key {
	var f firstOf
	for _, k := range keys {
		switch k := k.(type) {
		case nil:
		case *firstOf:
			f.keys = append(f.keys, k.keys...)
		default:
			f.keys = append(f.keys, k)
		}
	}
	switch len(f.keys) {
	case 0:
		return nil
	case 1:
		return f.keys[0]
	}
	return &f
}

// firstOf is a pointer wherever it is used: Keys can be compared with ==
// without a panic.
type firstOf struct{ keys []Key }

func (f *firstOf) Of(m Message) (string, error) {
	key, _, err := f.find(m)
	return key, err
}

// find also returns the source of the key, counted from 1.
func (f *firstOf) find(m Message) (key string, source int, err error) {
	var whys []string
	for i, k := range f.keys {
		v, err := k.Of(m)
		switch {
		case err == nil && !isBlank(v):
			return v, i + 1, nil
		case err == nil:
			whys = append(whys, k.String()+" gives a blank key")
		case errors.Is(err, Skip) || !errors.Is(err, ErrNoKey):
			return "", 0, err
		default:
			whys = append(whys, whyAbsent(err))
		}
	}
	return "", 0, &absent{why: strings.Join(whys, "; ")}
}

func (f *firstOf) String() string {
	rules := make([]string, len(f.keys))
	for i, k := range f.keys {
		rules[i] = k.String()
	}
	return strings.Join(rules, ", ")
}

// absent is the error of a source that has no key for a message. It wraps
// ErrNoKey and never shows a value: reasons go to logs and letters.
type absent struct {
	source string // stands before why; empty if why names the source itself
	why    string
}

func (a *absent) Error() string { return a.reason() + ": " + ErrNoKey.Error() }
func (a *absent) Unwrap() error { return ErrNoKey }

func (a *absent) reason() string {
	if a.source == "" {
		return a.why
	}
	return a.source + ": " + a.why
}

func absentf(format string, args ...any) error {
	return &absent{why: fmt.Sprintf(format, args...)}
}

// whyAbsent gives the reason without the text of ErrNoKey, which is said once.
func whyAbsent(err error) string {
	if a, ok := err.(*absent); ok { //nolint:errorlint // the text of a wrapper belongs to the reason
		return a.reason()
	}

	// A user's Key or KeyFunc has wrapped ErrNoKey, so its reason exists only as text.
	return strings.TrimSuffix(err.Error(), ": "+ErrNoKey.Error())
}
