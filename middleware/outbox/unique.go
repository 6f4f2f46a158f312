package outbox

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// contentOf tells apart messages with one id.
func contentOf(msg *message.Message) *[sha256.Size]byte {
	metadata := maps.Clone(msg.Metadata)
	delete(metadata, wire.HeaderSendPublisher)
	maps.DeleteFunc(metadata, func(name, _ string) bool { return letter.IsDeclaration(name) || name == wire.MetadataDefaultID })

	h := sha256.New()
	_, _ = fmt.Fprintf(h, "%q", metadata)
	_, _ = h.Write(msg.Payload)
	return (*[sha256.Size]byte)(h.Sum(nil))
}

// unlikeAny is the content of a message with a derived id. Even an equal second message is an event of its own.
func unlikeAny() *[sha256.Size]byte {
	var content [sha256.Size]byte
	_, _ = rand.Read(content[:]) // it never fails
	return &content
}

// checkUnique refuses an id that this call has twice, or that the transaction has written for another event.
func (p publication) checkUnique(rows []*row) error {
	seen := make(map[string]bool)
	for _, r := range rows {
		if r.content == nil {
			continue
		}

		taken, err := p.taken(r)
		if err != nil {
			return err
		}
		if r.derived && (taken || seen[r.eventID]) {
			return p.errSecondEvent()
		}
		if taken || seen[r.eventID] {
			return inbox.Permanent(fmt.Errorf("publish: two messages to %q have the event_id %q, so consumers would skip "+
				"the second one: give each event its own, such as with the number of its line", p.topic, decode(r.eventID)))
		}
		seen[r.eventID] = true
	}
	return nil
}

// taken reports whether an earlier write has the id of r and is another event. It asks the table, because Cancel or a
// rollback to a savepoint may have removed that row.
func (p publication) taken(r *row) (bool, error) {
	event := txn.Event{Topic: r.topic, ID: r.eventID}
	earlier := p.tx.Published.Chosen[event]
	repeats := func(w txn.Write) bool { return w == r.write() }

	// Equal content can be a copy, or a second event such as an equal line of an order. With KeepSent, a handler has to
	// choose IDs for such events, which would have had their own otherwise.
	other := func(w txn.Write) bool { return w.Content != *r.content || repeats(w) && p.derives(r.cause) }
	if !p.derives(r.cause) && r.timer == nil && slices.ContainsFunc(earlier, repeats) { // a timer may be cancelled by now
		p.outbox.warnOnce(p.ctx, p.topic, "outbox: a transaction publishes an event_id twice, so consumers skip the second "+
			"message: if they are two events, give each its own ID", "topic", p.topic, "event_id", decode(r.eventID))
	}

	for _, w := range earlier {
		if !other(w) {
			continue
		}

		from, args := "sekali_outbox WHERE ", []any{r.topic, r.eventID}
		if w.Timer {
			from, args = "sekali_outbox_later WHERE name = ? AND ", []any{w.Name, r.topic, r.eventID}
		}
		if found, err := p.exists(from+"topic = ? AND event_id = ?"+p.outbox.owner.own(), args...); found || err != nil {
			return found, err
		}
	}

	if len(earlier) > 0 {
		p.tx.Published.Chosen[event] = slices.DeleteFunc(earlier, other)
	}
	return false, nil
}

// write describes a row that has a content.
func (r *row) write() txn.Write {
	w := txn.Write{Content: *r.content, Cause: r.cause.Key}
	if r.timer != nil {
		w.Timer, w.Name = true, r.timer.name
	}
	return w
}

// remember records written rows for checkUnique.
func (p publication) remember(rows []*row) {
	published := &p.tx.Published
	for _, r := range rows {
		if r.content == nil {
			continue
		}
		if published.Chosen == nil {
			published.Chosen = make(map[txn.Event][]txn.Write)
		}

		event, w := txn.Event{Topic: r.topic, ID: r.eventID}, r.write()
		if !slices.Contains(published.Chosen[event], w) {
			published.Chosen[event] = append(published.Chosen[event], w)
		}
	}
}
