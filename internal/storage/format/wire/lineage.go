package wire

import (
	"net/url"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// maxCauses limits a lineage, because a timer that schedules itself never ends.
const maxCauses = 16

// Cause is a claim whose handler published a message. Its key may be hashed, so compare it with SameKey or IsKey. The zero
// value stands for causes that were left out.
type Cause struct{ Consumer, Key string }

// Lineage is the causes of a message, the earliest first. A message carries it, so finished steps need no record.
type Lineage []Cause

// LineageOf reads the headers of a message.
func LineageOf(header func(name string) string) Lineage {
	return ParseLineage(header(HeaderCausePath)).add(Cause{header(HeaderCauseConsumer), header(HeaderCauseKey)})
}

// ParseLineage reads what String wrote, and skips what is malformed.
func ParseLineage(text string) (l Lineage) {
	for pair := range strings.SplitSeq(text, "&") {
		if pair == "=" && len(l) > 0 && len(l) < maxCauses {
			l = append(l, Cause{})
		}

		consumer, key, _ := strings.Cut(pair, "=")
		consumer, _ = url.QueryUnescape(consumer)
		key, _ = url.QueryUnescape(key)
		l = l.add(Cause{consumer, key})
	}

	return l
}

// add appends a valid cause. A lineage that gets too long loses its middle.
func (l Lineage) add(c Cause) Lineage {
	validKey := c.Key != "" && (IsKeyHash(c.Key) || StoredForms(c.Key)[0] == c.Key)
	if len(c.Consumer) > driver.MaxConsumerBytes || !validKey {
		return l
	}
	if len(l) == maxCauses {
		l = slices.Replace(l, maxCauses/2, maxCauses/2+2, Cause{})
	}

	return append(l, c)
}

// String returns percent-encoded pairs: consumer=key&consumer=key.
func (l Lineage) String() string {
	pairs := make([]string, len(l))
	for i, c := range l {
		pairs[i] = url.QueryEscape(c.Consumer) + "=" + url.QueryEscape(c.Key)
	}

	return strings.Join(pairs, "&")
}

// Header returns the value of HeaderCausePath, which has at most MaxChainHeader bytes. A longer lineage loses its middle:
// operators look for the first causes, and cycles show in the latest ones. The very first cause always fits.
func (l Lineage) Header() string {
	text := l.String()
	if len(text) <= MaxChainHeader {
		return text
	}

	first, latest := l.ends()
	for len(text) > MaxChainHeader {
		switch {
		case len(first) > max(1, len(latest)):
			first = first[:len(first)-1]
		case len(latest) > 0:
			latest = latest[1:]
		default:
			return "" // only an invalid cause is too long on its own
		}
		text = slices.Concat(first, Lineage{{}}, latest).String()
	}

	return text
}

// ends returns the causes before and behind those that were left out. If none were, it returns the two halves.
func (l Lineage) ends() (first, latest Lineage) {
	gap := slices.Index(l, Cause{})
	if gap < 0 {
		half := (len(l) + 1) / 2
		return l[:half], l[half:]
	}

	latest = l[gap:]
	for slices.Contains(latest, Cause{}) {
		latest = latest[1:]
	}

	return l[:gap], latest
}

// From returns the causes from a key on, which is in original or stored form. It is empty if the key is no cause.
func (l Lineage) From(key string) Lineage {
	for i, c := range l {
		if IsKey(c.Key, key) {
			return l[i:]
		}
	}

	return nil
}

// IsKey reports whether a stored or hashed key is the one that an operator typed, also after it was redriven as new.
func IsKey(stored, typed string) bool {
	forms := KeyForms(typed)
	return typed != "" && (slices.Contains(forms, stored) || slices.Contains(forms, BaseKey(stored)))
}
