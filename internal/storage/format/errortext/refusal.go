package errortext

import "regexp"

// Refusal is the stored reason for which a relay has set a message aside.
type Refusal string

var publishing = regexp.MustCompile(`^publish message "(?:[^"\\]|\\.)*" to "(?:[^"\\]|\\.)*": `)

// WithoutMessage returns the reason without the publisher's words about a message and its topic. A row that waits for a queue
// can have the broker's answer to an older message.
func (r Refusal) WithoutMessage() string { return publishing.ReplaceAllString(string(r), "") }

var route = regexp.MustCompile(`^exchange "(?:[^"\\]|\\.)*", routing key "(?:[^"\\]|\\.)*": `)

// WithoutRoute returns the reason without a leading exchange and routing key.
func (r Refusal) WithoutRoute() string { return route.ReplaceAllString(string(r), "") }
