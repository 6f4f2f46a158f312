package errortext

import (
	"fmt"
	"regexp"
	"strings"
)

// Refusal is the stored reason for which a relay has set a message aside.
type Refusal string

// WithoutMessage returns the reason without the publisher's words about the message and its topic.
func (r Refusal) WithoutMessage(uuid, topic string) string {
	return strings.TrimPrefix(string(r), fmt.Sprintf("publish message %q to %q: ", uuid, topic))
}

var route = regexp.MustCompile(`^exchange "(?:[^"\\]|\\.)*", routing key "(?:[^"\\]|\\.)*": `)

// WithoutRoute returns the reason without a leading exchange and routing key.
func (r Refusal) WithoutRoute() string { return route.ReplaceAllString(string(r), "") }
