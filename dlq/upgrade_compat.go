package dlq

// This file has what letters and messages of format 1 need after the tables were converted.

import (
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/redriverow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// redrivenID returns the letter that a redrive header names, or 0. Format 1 wrote "id/n" for the n-th redrive.
func redrivenID(header string) int64 {
	id, _, _ := strings.Cut(header, "/")
	return max(0, number(id))
}

// hostUnknown reports whether the letter is of a virtual host that was not recorded.
func (l *Letter) hostUnknown() bool { return l.amqp && l.VirtualHost == "" }

// queueAmong is registeredQueue, but a letter of an unknown virtual host belongs to the only registered queue of
// its name and consumer.
func (l *Letter) queueAmong(all []registered) string {
	if l.Reason == Poisoned && l.Consumer != "" && !l.hostUnknown() {
		return l.topicAmong(all, func(c inbox.Consumer) bool { return slices.Contains(names(c), l.Consumer) })
	}
	if !l.hostUnknown() {
		return l.registeredQueue()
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

// sameQueue reports whether d can have died in the queue of the letter.
func (l *Letter) sameQueue(d *death) bool {
	return l.registeredQueue() == d.registeredQueue() || l.hostUnknown() && l.Queue == d.Queue
}

// findHostless returns a letter of an unknown virtual host of which d, without a key, may be a second delivery.
// Letters with a key are not merged on such a guess: their consumer recognises the copy.
func (q *tx) findHostless(d *death) (id int64) {
	if d.Key != "" || d.registeredQueue() == d.Queue {
		return 0
	}

	hostless := *d
	hostless.VirtualHost = ""
	q.One([]any{&id}, "SELECT id FROM sekali_dead_letters WHERE identity = ? AND virtual_host = ''", hostless.identify())
	return id
}

// firstOwnKey returns the own key that a letter was first sent under, if it was. Format 1 made
// another one, and the consumer recognises a copy only by that.
func (q *tx) firstOwnKey(l *Letter) (key string, ok bool) {
	prefix, note := redriverow.OwnKeyPrefix(l.ID), ""
	q.One([]any{&note}, "SELECT note FROM sekali_dead_letter_events WHERE letter_id = ? AND what = 'sending' "+
		"AND instr(note, ?) > 0 AND instr(note, ?) = 0 ORDER BY id LIMIT 1", l.ID, prefix, wire.RedriveMark)

	return redriverow.ReadOwnKey(note, l.ID)
}
