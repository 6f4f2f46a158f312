package redisinbox

import (
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// contentKey holds Claim.Content. It is a key of its own, because older releases refuse a longer value of the claim.
func contentKey(c driver.Claim) string {
	return prefix + "content:" + url.QueryEscape(c.Consumer) + ":" + c.Key
}

// recordKeys returns the keys of the claims, and then those of their contents.
func recordKeys(cs []driver.Claim) []string {
	keys := claimKeys(cs)
	for _, c := range cs {
		keys = append(keys, contentKey(c))
	}
	return keys
}

// contentCommands returns the words that store the contents with the commit, in the form of Queue.
func (s *session) contentCommands() []any {
	words := make([]any, 0, 6*len(s.claims))
	at, keep := encode(s.at, nil), any(s.store.keep.Milliseconds())
	for _, c := range s.claims {
		if len(c.Content) > 0 {
			words = append(words, 5, "SET", contentKey(c), at+string(c.Content), "PX", keep)
		}
	}
	return words
}

// decodeContent ignores a value with another time: an older release has forgotten that claim, and made a new one.
func decodeContent(r driver.Record, value any) []byte {
	text, _ := value.(string)
	if content, ok := strings.CutPrefix(text, encode(r.ProcessedAt, nil)); ok {
		return []byte(content)
	}
	return nil
}
