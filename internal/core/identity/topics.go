package identity

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"hash/crc32"
	"net/url"
	"slices"
	"strings"
)

// TopicsHeader lists the topics that a declared event_id was published to in one chain of causes, the latest first.
// It begins with a checksum of the ID, so it says nothing if someone copies it to another event.
const TopicsHeader = "sekali_id_topics"

// Places of a content print, after those of typeHeaders. The numbers are stored. Older releases skip them.
const (
	placeTopic  = 8
	placeShared = 9 // a message on another topic has the same event_id
)

// Subscribed is a Message that knows the topic or pattern by which its consumer subscribed.
type Subscribed interface{ Subscription() string }

// FormatTopics returns the value of TopicsHeader.
func FormatTopics(id string, topics []string) string {
	parts := []string{checksum(id)}
	for _, topic := range topics {
		parts = append(parts, url.QueryEscape(topic))
	}
	return strings.Join(parts, "&")
}

// ParseTopics returns the topics in a value of TopicsHeader, or nil if it is not about id.
func ParseTopics(id, header string) (topics []string) {
	list, ok := strings.CutPrefix(header, checksum(id)+"&")
	if !ok {
		return nil
	}

	for part := range strings.SplitSeq(list, "&") {
		topic, err := url.QueryUnescape(part)
		if err != nil {
			return nil
		}
		topics = append(topics, topic)
	}
	return topics
}

func checksum(id string) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(id))) }

// appendTopic appends the topic of a message with a declared event_id. Other messages keep their content prints.
func appendTopic(out []byte, m Headers) []byte {
	header := headerText(m, TopicsHeader)
	if header == "" {
		return out
	}
	topics := ParseTopics(headerText(m, "event_id"), header)
	if topics == nil {
		return out
	}

	sum := sha256.Sum256([]byte(topics[0]))
	out = append(append(out, placeTopic), sum[:typeBytes-1]...)

	// In the queue of this very topic, a claim without a topic is a copy that an older release sent or handled.
	if s, ok := m.(Subscribed); len(topics) == 1 || ok && s.Subscription() == topics[0] {
		return out
	}
	return append(append(out, placeShared), make([]byte, typeBytes-1)...)
}

// topicsDiffer reports whether two messages have different topics. If only one names its topic and shares its ID with
// its cause, the other may be that cause.
func topicsDiffer(a, b fields) bool {
	x, y := place(a.types, placeTopic), place(b.types, placeTopic)
	switch {
	case a.method == 0 || b.method == 0: // the store keeps no content prints
		return false
	case x != nil && y != nil:
		return !bytes.Equal(x, y)
	}
	return place(a.types, placeShared) != nil || place(b.types, placeShared) != nil
}

func place(types []byte, number byte) []byte {
	for chunk := range slices.Chunk(types, typeBytes) {
		if chunk[0] == number {
			return chunk
		}
	}
	return nil
}
