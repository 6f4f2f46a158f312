package faults

import (
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// eventID returns the header event_id of a message, or "".
func eventID(m inbox.Message) string {
	if m == nil {
		return ""
	}
	if id, ok := m.Header("event_id"); ok {
		return text(id)
	}
	return ""
}

// sharedEventID finds returned messages of which the next consumer would handle only one. The id of an incoming
// message does not count, because the outbox replaces it.
func sharedEventID[M any](incoming []parcel, produced []M) *finding {
	seen := make(map[string]bool)
	for _, msg := range produced {
		id := eventID(envelope(msg))
		if id == "" || slices.ContainsFunc(incoming, func(p parcel) bool { return eventID(envelope(p.msg)) == id }) {
			continue
		}
		if seen[id] {
			return &finding{
				headline: fmt.Sprintf("The handler returns two messages with the event_id %q.", id),
				advice:   "The next consumer handles only the first one. Give each its own event_id, or let the outbox set it.",
			}
		}
		seen[id] = true
	}
	return nil
}

// sharedKey finds two requests with one idempotency key in both undisturbed runs. In only one of them, it is a
// retry after a failure of the fake. The messages of a batch may share a key on purpose.
func (b *bench) sharedKey(second *result) *finding {
	if b.clean.repeated == nil || second.repeated == nil || b.batch {
		return nil
	}

	e := second.repeated
	return &finding{
		headline: fmt.Sprintf("%s gets two requests with the key %q in an undisturbed run.", e.withCaller(), e.key),
		advice: "The other service takes the second one for a retry, so it has no effect. Give each request its own key " +
			"(in a call: calls.Step). If the fake stands for several services, give each a Counter.",
	}
}

// lostAnswer judges how a handler of calls dealt with an answer that did not come.
func (b *bench) lostAnswer(r *result) *finding {
	if r.unanswered != nil && len(b.vary.compare(state{messages: b.clean.state[messages]}, state{messages: r.unanswered})) > 0 {
		return &finding{
			headline: "The handler ignores the error of a call.",
			advice:   "It returned nil without the answer, although the call took effect. Return the error.",
		}
	}

	if r.uncertain && b.resolves() {
		f := &finding{
			headline: "The call becomes uncertain, although Remembers or Find is set.",
			advice: "The ledger repeats only a request whose key it knows. Send it calls.Key(ctx), or use calls.Transport " +
				"and give the request the context of the handler. If it has a stable key of its own, set StableKey. " +
				"If its body changes between attempts, set OneRequest, or use calls.Step. " +
				"Do not return inbox.Permanent after a timeout. " +
				"If there is a Find, it must find each request by its key.",
		}
		if all := slices.Concat(r.effects...); len(all) > 0 && all[len(all)-1].key == "" {
			f.headline = all[len(all)-1].withCaller() + " gets a call without a key. " + f.headline
		}
		return f
	}
	return nil
}
