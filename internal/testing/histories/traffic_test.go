package histories

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// nameHeader tells the books which event a message is, whatever was edited. It means nothing to the product.
const nameHeader = "booked_as"

// fault is what goes wrong with the valid messages of an event, for a while.
type fault string

const (
	healthy     fault = "healthy"
	failing     fault = "failing"
	lostRequest fault = "lost request"
	lostAnswer  fault = "lost answer"
)

// event is something that must take effect once. Events may share a key, but then differ in item or action. Edits
// change only the versions of body and type, so no edit turns one event into another. Version 0 never succeeds.
type event struct {
	name, key, item, action  string
	bodyVersion, typeVersion int

	fault   fault
	sends   int
	givenUp bool // a letter was discarded or erased since the last send
}

func (e *event) body(version int) []byte {
	return fmt.Appendf(nil, `{"item":%q,"version":"v%d"}`, e.item, version)
}

func (e *event) messageType(version int) string { return fmt.Sprintf("%s.v%d", e.action, version) }

func (e *event) original() *message.Message {
	m := message.NewMessage(fmt.Sprint(e.name, e.sends), e.body(e.bodyVersion))
	m.Metadata = message.Metadata{nameHeader: e.name, "event_id": e.key, "type": e.messageType(e.typeVersion)}
	return m
}

func validBody(body []byte) bool { return !bytes.Contains(body, []byte(`"v0"`)) }

func validType(name string) bool { return !strings.HasSuffix(name, ".v0") }

func valid(m *message.Message) bool { return validBody(m.Payload) && validType(m.Metadata["type"]) }

func (h *history) eventOf(m *message.Message) *event { return h.event(m.Metadata[nameHeader]) }

func (h *history) event(name string) *event {
	return h.events[slices.IndexFunc(h.events, func(e *event) bool { return e.name == name })]
}

func (h *history) drawEvents() {
	contents := [][2]string{{"lamp", "ordered"}, {"desk", "ordered"}, {"lamp", "returned"}, {"sofa", "ordered"}}
	count := pick(h, []int{1, 2, 2, 3, 3})
	for i, n := range h.random.Perm(len(contents))[:count] {
		e := &event{
			name: "ABC"[i : i+1], key: pick(h, []string{"k1", "k1", "k1", "k1", "k2"}),
			item: contents[n][0], action: contents[n][1],
			bodyVersion: pick(h, []int{0, 1, 1}), typeVersion: pick(h, []int{0, 1, 1, 1, 1, 1}),
			fault: h.drawFault(),
		}
		h.events = append(h.events, e)
		h.logf("event %s, %s", describe(e.original()), e.fault)
		h.produce(e)
	}
}

func (h *history) drawFault() fault {
	if h.consumer == callConsumer && h.oneIn(3) {
		return pick(h, []fault{lostRequest, lostAnswer})
	}
	return pick(h, []fault{healthy, failing})
}

func (h *history) changeFault() {
	e := pick(h, h.events)
	if e.fault == healthy {
		e.fault = h.drawFault()
	} else {
		e.fault = healthy
	}
	h.logf("event %s is now: %s", e.name, e.fault)
}

func (h *history) resend() { h.produce(pick(h, h.events)) }

func (h *history) produce(e *event) {
	m := e.original()
	switch {
	case e.sends == 0:
	case h.oneIn(3):
		var indented bytes.Buffer
		h.must(json.Indent(&indented, m.Payload, "", ""))
		m.Payload = bytes.ReplaceAll(indented.Bytes(), []byte("\n"), []byte(" "))
		h.stepf("reformatted resend", "%s", e.name)
	default:
		h.stepf("resend", "%s", e.name)
	}

	e.sends++
	e.givenUp = false
	h.queue = append(h.queue, m)
}

// deliverAny handles any queued message, and collects its dead letter. If the ack is lost, the message stays queued.
func (h *history) deliverAny() {
	if len(h.queue) == 0 {
		return
	}
	i := h.random.IntN(len(h.queue))
	m := h.queue[i].Copy()
	h.logf("deliver %s", describe(m))
	switch {
	case h.settling || !h.oneIn(6):
		h.queue = slices.Delete(h.queue, i, i+1)
	case m.Metadata[wire.HeaderRedrive] != "":
		h.stepf("duplicate of a redrive", "it stays in the queue")
	default:
		h.stepf("duplicate", "it stays in the queue")
	}

	ctx, cancel := context.WithTimeout(h.ctx(), patience)
	defer cancel()
	m.SetContext(ctx)
	_, err := h.handle(m)
	h.must(err)
	if !m.Ack() {
		h.t.Fatal("the message was neither processed nor made a dead letter")
	}
	h.checkAtMostOnce()

	for _, dead := range h.dead {
		reason := dead.Metadata[wire.HeaderReason]
		if strings.Contains(reason, inbox.ErrConflict.Error()) {
			h.counts["conflict"]++
		}
		h.logf("  dies: %.90s", reason)
		h.must(h.collect(dead))
	}
	h.dead = nil

	if h.consumer == callConsumer { // the timeout of a lost request passes
		testkit.Exec(h.t, h.db, "UPDATE sekali_calls SET until_at = first_at WHERE state = 'uncertain'")
	}
}

func describe(m *message.Message) string {
	text := fmt.Sprintf("%s %s %s %s", m.Metadata[nameHeader], m.Metadata["event_id"], m.Metadata["type"], m.Payload)
	if id := m.Metadata[wire.HeaderRedrive]; id != "" {
		text += " from letter " + id
	}
	if key := m.Metadata[wire.HeaderKey]; key != "" {
		text += " under " + key
	}
	return text
}
