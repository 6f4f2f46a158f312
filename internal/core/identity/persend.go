package identity

// A claim has only hashes, so a conflict does not show where two bodies differ. The usual cause is a member that the
// producer fills anew for each send. This file guesses such members from the second body alone.

import (
	"bytes"
	"regexp"
	"slices"
	"sync"
)

const (
	maxPerSendNames = 5
	maxPerSendDepth = 4
	maxPerSendName  = 64 // bytes
)

// timeName matches sent_at, sentTime and ts_ms, but no key of a map, which can be personal data.
var timeName = sync.OnceValue(func() *regexp.Regexp {
	const snakeCase = `(?:[A-Za-z]+[_-])*(?i:at|time|timestamp|datetime|date|ts|sent)`
	const camelCase = `[A-Za-z]+(?:At|Time|Timestamp|Date|Ts)`

	return regexp.MustCompile(`^[@$]?(?:` + snakeCase + `|` + camelCase + `)(?:_?(?i:ms|us|ns|utc))?$`)
})

// timeValue matches a date with a time of day, or a Unix time in seconds or a smaller unit.
var timeValue = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^"\d{4}-\d\d-\d\d[T ]\d\d:\d\d|^"?[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?"?$`)
})

// perSendNames are folded.
var perSendNames = []string{
	"messageid", "requestid", "correlationid", "conversationid", "deliveryid", "traceid", "spanid", "traceparent",
	"nonce", "attempt", "attempts", "retries", "retrycount",
}

// PerSendMembers returns the names of up to five members of a JSON body that look like a send time, the ID of one send
// or a count of attempts. It leaves out a member whose value is the key, because both messages have that.
func PerSendMembers(body []byte, key string) []string {
	text, err := JSON(body)
	if err != nil {
		return nil
	}

	return appendPerSend(nil, bytes.TrimSpace(text), key, maxPerSendDepth)
}

func appendPerSend(names []string, value []byte, key string, depth int) []string {
	if depth == 0 {
		return names
	}

	for _, element := range Elements(value) {
		names = appendPerSend(names, element, key, depth-1)
	}
	for quoted, member := range Members(value) {
		name, _ := Unquote(quoted)
		isKey := string(bytes.Trim(member, `"`)) == key
		if len(names) < maxPerSendNames && !isKey && looksPerSend(name, member) && !slices.Contains(names, name) {
			names = append(names, name)
		}
		names = appendPerSend(names, member, key, depth-1)
	}

	return names
}

func looksPerSend(name string, value []byte) bool {
	if len(name) > maxPerSendName {
		return false
	}
	if slices.Contains(perSendNames, Fold(name)) {
		return string(value) != "null"
	}

	return timeValue().Match(value) && timeName().MatchString(name)
}
