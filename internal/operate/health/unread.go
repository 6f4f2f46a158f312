package health

import "github.com/sekali-mq/sekali/internal/base/advice"

// UnreadTopic is a topic whose messages pile up in a queue without a consumer.
type UnreadTopic struct {
	// Database and Service are those of the producer.
	Database string      `json:"inbox"`
	Service  string      `json:"service,omitempty"`
	Topic    string      `json:"unread_topic"`
	Queue    string      `json:"unread_queue"`
	Waiting  int         `json:"waiting"`
	Repair   advice.Text `json:"repair"`
}

// Advice says what waits, and how to repair that.
func (u UnreadTopic) Advice() advice.Text {
	return advice.Textf("topic %q: no consumer reads its %s in queue %q: %s",
		u.Topic, advice.Plural(u.Waiting, "message"), u.Queue, u.Repair)
}
