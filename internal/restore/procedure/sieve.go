package procedure

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// sieve is one comparison of the withheld events with what their consumers have.
type sieve struct {
	*recoverer

	witnesses []*witness
	// judges are the witnesses in intact databases.
	judges []*judge
	// stay has the events that need a decision.
	stay          map[topicOf]*undecided
	sent, matched int
}

// judge says whether an event is new to its consumer.
type judge struct {
	*witness

	// doubts says that an unknown key does not prove a new event.
	doubts bool
	// byContent has the keys of the orphans that no withheld event has matched yet.
	byContent map[string][]string
}

type topicOf struct{ database, topic string }

type undecided struct {
	events, twins int
	consumers     map[string]bool
}

// verdict is what the judges say of one event.
type verdict struct {
	lackedBy  int
	doubtedBy []string
	// twins has the key of an orphan with the same content, for each doubting consumer that has one.
	twins []string
}

// sift sends the withheld events that can double nothing. It first waits for the queues of the witnesses that are worth it.
func (r *recoverer) sift(ctx context.Context, worth func(*witness) bool) (s *sieve, err error) {
	s = &sieve{recoverer: r, stay: make(map[topicOf]*undecided)}
	if s.witnesses, err = r.witnesses(ctx); err != nil {
		return nil, err
	}
	if err := r.awaitDrained(ctx, s.witnesses, r.drained, compareRisk, worth); err != nil {
		return nil, err
	}
	if err := r.awaitEvents(ctx, s.witnesses, compareRisk); err != nil {
		return nil, err
	}
	if err := s.hearWitnesses(ctx); err != nil {
		return nil, err
	}

	for _, d := range r.withConsumers() {
		if err := s.siftDatabase(ctx, d); err != nil {
			return nil, err
		}
	}
	if s.sent > 0 {
		r.arrived = false
		r.reportf(Result, "%s sent: none can take effect twice.", advice.Plural(s.sent, "repeated event"))
	}
	if s.matched > 0 {
		r.reportf(Result, "%s discarded: the consumers have the same content.", advice.Plural(s.matched, "repeated event"))
		return r.sift(ctx, worth) // with fewer orphans
	}

	return s, nil
}

// hearWitnesses finds the orphans, and sets judges.
func (s *sieve) hearWitnesses(ctx context.Context) error {
	for _, d := range s.withConsumers() {
		if err := d.readDecided(ctx); err != nil {
			return d.failed(err)
		}
	}

	for _, w := range s.witnesses {
		if err := w.findOrphans(ctx); err != nil {
			return fmt.Errorf("%s: %w", w.Consumer, err)
		}
		if slices.Contains(s.Restored, w.Database) {
			continue
		}

		reused, err := w.hasReusedKey(ctx)
		if err != nil {
			return err
		}
		queued := !s.drained[w.id()] && !slices.Contains(s.Skip, stepCompare)
		j := &judge{witness: w, doubts: reused || queued || len(w.orphans) > 0, byContent: make(map[string][]string)}
		for _, key := range slices.Sorted(maps.Keys(w.orphans)) {
			j.byContent[w.orphans[key]] = append(j.byContent[w.orphans[key]], key)
		}
		s.judges = append(s.judges, j)
	}

	return nil
}

// readDecided reads the keys that an operator's decisions about withheld events account for.
func (d *restored) readDecided(ctx context.Context) (err error) {
	if d.audit, err = recovery.OpenAudit(ctx, d.Pool); err != nil {
		return err
	}
	discarded, err := d.audit.Keys(ctx, []string{""}, audit.ActionOutboxDiscard, d.restore.At)
	matched, matchedErr := d.audit.Keys(ctx, []string{""}, audit.ActionMatched, d.restore.At)
	d.decided = slices.Concat(discarded, matched)

	return errors.Join(err, matchedErr)
}

// hasReusedKey reports that a repeated event has a known key, but other content. If a sequence gave that key, it may have
// belonged to another event, which now has a new key. A UUID cannot change hands like that.
func (w *witness) hasReusedKey(ctx context.Context) (reused bool, err error) {
	visit := func(page []recovery.Sent) error {
		own, err := w.StatesOf(ctx, slices.DeleteFunc(slices.Clone(page), func(m recovery.Sent) bool {
			return m.Message.Metadata[wire.HeaderRepeated] == ""
		}))
		reused = reused || slices.ContainsFunc(own, func(m *reconcile.Kept) bool {
			claimed := m.Prints.Value()
			byBody := !bytes.Equal(claimed, m.Prints.Fingerprint) // only the consumer can call a fingerprint func
			return byBody && uuid.Validate(m.Key) != nil && string(claimed) != w.contentOf(m)
		})
		return err
	}

	for _, d := range w.sources {
		for _, rows := range []*recovery.Store{d.store.Withheld(), d.store} {
			f := recovery.SentFilter{Topics: w.Topics, Bodies: true}
			if rows == d.store {
				f.Since = d.restore.At
			}
			if err := d.eachPage(ctx, rows, &f, visit); err != nil {
				return false, err
			}
		}
	}

	return reused, nil
}

func (w *witness) contentOf(m *reconcile.Kept) string {
	return string(identity.Prints{Content: identity.ContentPrint(w.View(m), false)}.Value())
}

// siftDatabase judges the withheld events, and ends the guard of each topic that needs none any more.
func (s *sieve) siftDatabase(ctx context.Context, d *restored) error {
	filter := recovery.SentFilter{Bodies: true}
	siftPage := func(page []recovery.Sent) error { return s.siftPage(ctx, d, page) }
	if err := d.eachPage(ctx, d.store.Withheld(), &filter, siftPage); err != nil {
		return err
	}

	guarded, err := d.store.Marked(ctx, recovery.Guarded)
	free := slices.DeleteFunc(guarded, func(topic string) bool { return s.needsGuard(d, topic) })
	if err != nil || len(free) == 0 {
		return d.failed(err)
	}
	if err := d.store.ClearMark(ctx, d.restore.ID, recovery.Guarded, free...); err != nil {
		return d.failed(err)
	}
	if err := s.awaitRelay(ctx, d.Database, free, "some events may stay withheld"); err != nil { // it may have read the mark
		return err
	}

	return d.eachPage(ctx, d.store.Withheld(), &filter, siftPage)
}

// needsGuard reports whether more repeated work could double an event of a topic.
func (s *sieve) needsGuard(d *restored, topic string) bool {
	resumed := d.restore.Phase == recovery.Done
	switch {
	case s.stay[topicOf{d.Name, topic}] != nil:
		return true
	case resumed && slices.Contains(s.Skip, stepLost):
		return false
	}

	return slices.ContainsFunc(s.judges, func(j *judge) bool {
		lost := len(j.orphans) > 0 && !j.guessed
		return slices.Contains(j.Topics, topic) && j.doubts && (lost || !resumed || !d.timersUntil.IsZero())
	})
}

func (s *sieve) siftPage(ctx context.Context, d *restored, page []recovery.Sent) error {
	verdicts := make(map[int64]verdict, len(page))
	for _, j := range s.judges {
		if err := j.decide(ctx, page, verdicts); err != nil {
			return err
		}
	}

	var free []int64
	for _, m := range page {
		switch v := verdicts[m.ID]; {
		case len(v.doubtedBy) == 0:
			free = append(free, m.ID)
		case len(v.twins) == v.lackedBy && slices.Contains(s.MatchContent, m.Topic):
			if err := s.discardTwin(ctx, d, m, v.twins); err != nil {
				return d.failed(err)
			}
		default:
			s.keep(topicOf{d.Name, m.Topic}, v)
		}
	}
	s.sent += len(free)

	return d.failed(d.store.SendWithheld(ctx, free))
}

// decide adds to the verdicts of the events that the consumer does not know.
func (j *judge) decide(ctx context.Context, page []recovery.Sent, verdicts map[int64]verdict) error {
	own, err := j.StatesOf(ctx, page)
	for _, m := range own {
		if m.State.Accounted() && m.State != reconcile.Expired || m.Failed {
			continue
		}

		v := verdicts[m.ID]
		if v.lackedBy++; j.doubts {
			v.doubtedBy = append(v.doubtedBy, j.Consumer)
			if content := j.contentOf(m); len(j.byContent[content]) > 0 {
				v.twins, j.byContent[content] = append(v.twins, j.byContent[content][0]), j.byContent[content][1:]
			}
		}
		verdicts[m.ID] = v
	}

	return err
}

// discardTwin records the keys of both versions, so that neither counts as an orphan.
func (s *sieve) discardTwin(ctx context.Context, d *restored, m recovery.Sent, orphans []string) error {
	s.matched++
	id := inbox.StoredKey(m.Message.Metadata["event_id"])
	detail := fmt.Sprintf("%s to %s was discarded as a repeat of %s", id, m.Topic, orphans[0])

	return d.store.DB.Write(ctx, func(q *sqldb.Tx) error {
		for _, key := range slices.Compact(append([]string{id}, orphans...)) {
			d.audit.RecordIn(q, driver.Action{Who: s.Note.Who, Why: s.Note.Why, Action: audit.ActionMatched, Key: key, Detail: detail})
		}
		d.store.DeleteWithheld(q, m.ID)
		return nil
	})
}

func (s *sieve) keep(at topicOf, v verdict) {
	if s.stay[at] == nil {
		s.stay[at] = &undecided{consumers: make(map[string]bool)}
	}

	u := s.stay[at]
	if u.events++; len(v.twins) == v.lackedBy {
		u.twins++
	}
	for _, consumer := range v.doubtedBy {
		u.consumers[consumer] = true
	}
}

// reportWithheld reports the events that need a decision, and whether there are any.
func (s *sieve) reportWithheld() bool {
	inOrder := func(a, b topicOf) int {
		return cmp.Or(cmp.Compare(a.database, b.database), cmp.Compare(a.topic, b.topic))
	}
	for _, at := range slices.SortedFunc(maps.Keys(s.stay), inOrder) {
		u := s.stay[at]
		text := advice.Textf("%s withholds %s to %q, which %s may have under other IDs. %s",
			at.database, advice.Plural(u.events, "repeated event"), at.topic,
			strings.Join(slices.Sorted(maps.Keys(u.consumers)), ", "), howToDecide(at.database))
		for _, j := range s.judges {
			if j.Ordered != nil && slices.Contains(j.Topics, at.topic) {
				text = advice.Textf("%s Newer messages of their groups wait in %s: see %s.", text, j.Consumer, advice.OrderList.In(j.Database))
			}
		}
		if u.twins > 0 {
			s.accept("--match-content", shell.Word(at.topic))
			text = advice.Textf("%s A lost event has the same content as %d of them. If equal content means the same "+
				"event, --match-content discards these for you.", text, u.twins)
		}
		s.reportf(Left, "%s", text)
	}

	return len(s.stay) > 0
}
