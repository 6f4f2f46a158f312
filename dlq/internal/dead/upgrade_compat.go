package dead

// This file has what letters and messages of format 1 need after the tables were converted.

import (
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// redrivenID returns the letter that a redrive header names, or 0. Format 1 wrote "id/n" for the n-th redrive.
func redrivenID(header string) int64 {
	id, _, _ := strings.Cut(header, "/")
	return max(0, number(id))
}

// HostUnknown reports whether the letter is of a virtual host that was not recorded.
func HostUnknown(l *Letter) bool { return l.stored.AMQP && l.VirtualHost == "" }

// QueueAmong is RegisteredQueue, but a letter of an unknown virtual host belongs to the only registered queue of
// its name and consumer.
func QueueAmong(l *Letter, all []Registered) string {
	if l.Reason == Poisoned && l.Consumer != "" && !HostUnknown(l) {
		return l.topicAmong(all, func(c inbox.Consumer) bool { return slices.Contains(Names(c), l.Consumer) })
	}
	if !HostUnknown(l) {
		return RegisteredQueue(l)
	}

	found := ""
	for _, c := range all {
		name := c.Queue
		if hosted, ok := strings.CutPrefix(name, "/"); ok && name != l.Queue {
			_, name, _ = strings.Cut(hosted, "/")
		}

		switch {
		case name != l.Queue:
		case l.Consumer != "" && c.Name != l.Consumer && !slices.Contains(c.FormerNames, l.Consumer):
		case found != "" && found != c.Queue:
			return l.Queue
		default:
			found = c.Queue
		}
	}

	if found == "" {
		return l.Queue
	}
	return found
}

// SameQueue reports whether d can have died in the queue of the letter.
func SameQueue(l *Letter, d *Death) bool {
	return RegisteredQueue(l) == RegisteredQueue(&d.Letter) || HostUnknown(l) && l.Queue == d.Queue
}

// DecodeFormat1 reads an envelope of format 1, and returns nil for anything else. Both formats begin with 1. Then
// format 1 has a flag, 0 or 1, and its fields without tags; format 2 has tagList.
func DecodeFormat1(b []byte) *Message {
	if len(b) < 2 || b[0] != 1 || b[1] > 1 {
		return nil
	}

	r, m := &reader{b: b[2:], format1: true}, &Message{}
	p := &m.Properties
	for _, text := range []*string{
		&m.UUID, &m.Exchange, &m.RoutingKey, &p.ContentType, &p.ContentEncoding, &p.CorrelationID, &p.ReplyTo,
		&p.Expiration, &p.MessageID, &p.Type, &p.UserID, &p.AppID,
	} {
		*text = string(r.take(r.length()))
	}
	r.scalar(&p.DeliveryMode)
	r.scalar(&p.Priority)
	p.Timestamp, _ = r.value(0).(time.Time)
	m.Headers, _ = r.value(0).(map[string]any)

	if r.failed || len(r.b) > 0 {
		return nil
	}
	return m
}

// format1Constants are the values that format 1 wrote as a tag alone.
var format1Constants = map[byte]any{'n': nil, '0': false, '1': true}
