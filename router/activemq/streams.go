package activemq

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

// maxGroupStreams limits the groups that one instance handles at once. The broker tests each stream for each message.
const maxGroupStreams = 32

// stream is one consumer of a session, as the broker sees it.
type stream struct {
	queue      string
	conditions []string
	prefetch   int
	grouped    bool // its messages have a JMSXGroupID
}

// streams returns the consumers that a session opens.
//
// STOMP does not show the group of a message, but a selector sees it, and the broker gives each group to one consumer.
// So with a prefetch of 1, a group has one unacknowledged message in all instances. With more, the broker would also
// reorder the messages that it takes back from a closing connection.
func (s *subscription) streams(concurrency int) []stream {
	all := []stream{{queue: s.queue, conditions: s.selection(), prefetch: s.prefetch}}
	if s.topic == "" {
		return all
	}

	if s.selector != "" {
		all = append(all, stream{queue: s.privateQueue(), prefetch: s.prefetch})
	}
	if s.broker.groups {
		all[0].conditions = append(s.selection(), jmsmeta.Group+" IS NULL")
		one := stream{s.queue, append(s.selection(), jmsmeta.Group+" IS NOT NULL"), 1, true}
		all = append(all, slices.Repeat([]stream{one}, min(concurrency, maxGroupStreams))...)
	}

	return all
}

// header returns the headers of the stream's SUBSCRIBE frame.
func (s stream) header(passedOver []string) stomp.Header {
	h := stomp.Header{
		"destination": "/queue/" + s.queue, "ack": "client-individual", "activemq.prefetchSize": strconv.Itoa(s.prefetch),
	}

	conditions := slices.Clone(s.conditions)
	if len(passedOver) > 0 {
		conditions = append(conditions, "JMSMessageID NOT IN ("+strings.Join(passedOver, ",")+")")
	}
	if len(conditions) > 0 {
		h["selector"] = strings.Join(conditions, " AND ")
	}

	return h
}

// canPassOver reports whether the selectors of all streams have room for another message ID.
func (s *subscription) canPassOver(literal string) bool {
	ids := append(slices.Clone(s.passedOver), literal)
	tooLong := func(one stream) bool { return !stomp.Carries("selector", one.header(ids)["selector"]) }

	return len(ids) <= maxPassedOver && len(literal) <= maxID && !slices.ContainsFunc(s.reads, tooLong)
}
