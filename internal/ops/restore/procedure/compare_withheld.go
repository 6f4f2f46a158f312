package procedure

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// databaseTopic is a topic of one producer.
type databaseTopic struct{ database, topic string }

func (t databaseTopic) compare(other databaseTopic) int {
	return cmp.Or(cmp.Compare(t.database, other.database), cmp.Compare(t.topic, other.topic))
}

// undecided sums up the events of a topic that stay withheld for an operator.
type undecided struct {
	events int
	// matchable is how many of them --match-content would discard.
	matchable int
	// atRisk has the consumers that may have one of them under another ID.
	atRisk map[string]bool
}

// contentAt is the hash of an event's content at one receiver.
type contentAt struct {
	receiver consumerID
	content  string
}

// withheldRound applies the decisions to the withheld events, once to each.
type withheldRound struct {
	config    Config
	protected []examined
	logs      map[*database]decisionLog
	// unmatched has the keys of the lost events. A match removes its key, so a lost event stands for only one repeat.
	unmatched map[contentAt][]string

	sent, discarded int
	undecided       map[databaseTopic]*undecided
}

func newWithheldRound(config Config, receivers []examined, logs map[*database]decisionLog) *withheldRound {
	w := &withheldRound{
		config:    config,
		protected: filter(receivers, func(r examined) bool { return r.isProtected(config) }),
		logs:      logs,
		unmatched: make(map[contentAt][]string),
		undecided: make(map[databaseTopic]*undecided),
	}
	for _, r := range w.protected {
		for _, key := range slices.Sorted(maps.Keys(r.lost.Events)) {
			at := contentAt{r.id(), r.lost.Events[key]}
			w.unmatched[at] = append(w.unmatched[at], key)
		}
	}

	return w
}

// hasUndecided reports whether an undecided event of a database matches a guarded topic, which may be a pattern.
func (w *withheldRound) hasUndecided(d *database, guarded string) bool {
	for at := range w.undecided {
		if at.database == d.Name && wire.MayRead(guarded, at.topic) {
			return true
		}
	}

	return false
}

// decideDatabase decides a database's withheld events, and ends the guard of each topic that needs none any more.
func (w *withheldRound) decideDatabase(ctx context.Context, s step, d *database, timersLeft bool) error {
	position := recovery.SentFilter{Bodies: true} // eachPage advances it, so no event is decided twice
	decide := func(page []recovery.Sent) error { return w.decidePage(ctx, d, page) }
	if err := d.eachPage(ctx, d.store.Withheld(), &position, decide); err != nil {
		return err
	}

	guarded, err := d.store.Marked(ctx, recovery.Guarded)
	if err != nil {
		return d.failed(err)
	}
	free := filter(guarded, func(name string) bool {
		topic := guardedTopic{
			name:         name,
			hasUndecided: w.hasUndecided(d, name),
			resumed:      d.restore.Phase == recovery.Done,
			timersLeft:   timersLeft,
		}
		return !needsGuard(topic, w.protected, w.config)
	})
	if len(free) == 0 {
		return nil
	}
	if err := d.store.ClearMark(ctx, d.restore.ID, recovery.Guarded, free...); err != nil {
		return d.failed(err)
	}

	// The relay may have read the mark just before, and withhold a few more events.
	if err := awaitRelay(ctx, s, d.Database, free, "some events may stay withheld"); err != nil {
		return err
	}

	return d.eachPage(ctx, d.store.Withheld(), &position, decide)
}

// decidePage discards events one by one. At the end, it returns the safe events to the outbox, for the relay to send.
func (w *withheldRound) decidePage(ctx context.Context, d *database, page []recovery.Sent) error {
	byRow, err := w.gatherEvidence(ctx, page)
	if err != nil {
		return err
	}

	var safe []int64
	var late []string
	for _, m := range page {
		e := byRow[m.ID]
		switch decideEvent(e, slices.Contains(w.config.MatchContent, m.Topic)) {
		case sendEvent:
			safe = append(safe, m.ID)
			if e.unknownTo > 0 && d.restore.Phase == recovery.Done && w.reliesOnLanes(m) {
				late = append(late, m.Topic)
			}
		case discardEvent:
			if err := w.discard(ctx, d, m, e.sameContent); err != nil {
				return d.failed(err)
			}
			w.discarded++
		case keepWithheld:
			w.countUndecided(databaseTopic{d.Name, m.Topic}, e)
		}
	}
	w.sent += len(safe)

	if len(late) > 0 {
		if err := d.store.SetMark(ctx, d.restore.ID, recovery.SentLate, late...); err != nil {
			return d.failed(err)
		}
	}

	return d.failed(d.store.SendWithheld(ctx, safe))
}

// reliesOnLanes reports whether a protected consumer may keep an event in order by its lane, and not by numbers.
func (w *withheldRound) reliesOnLanes(m recovery.Sent) bool {
	keyed := m.Message.Metadata[wire.HeaderSendKey] != ""

	return slices.ContainsFunc(w.protected, func(r examined) bool {
		inRecordLane := keyed && r.Traits.DatabaseQueues && !r.Traits.VirtualHosts // RabbitMQ ignores the record key
		inLane := r.Traits.OpaquePubSubs || r.HasKeyLanes() || inRecordLane
		return inLane && r.Ordered == nil && r.MayRead(m.Topic)
	})
}

// gatherEvidence looks withheld events up at each protected receiver. It returns the evidence by the ID of the row.
func (w *withheldRound) gatherEvidence(ctx context.Context, page []recovery.Sent) (map[int64]evidence, error) {
	byRow := make(map[int64]evidence, len(page))
	for _, r := range w.protected {
		own, err := r.StatesOf(ctx, page)
		if err != nil {
			return nil, err
		}

		for _, m := range own {
			if knowsKey(m) {
				continue
			}

			e := byRow[m.ID]
			e.unknownTo++
			if mayHaveUnderOtherID(r, w.config) {
				e.atRisk = append(e.atRisk, r.Consumer)

				at := contentAt{r.id(), r.ContentOf(m)}
				if keys := w.unmatched[at]; len(keys) > 0 {
					e.sameContent = append(e.sameContent, keys[0])
					w.unmatched[at] = keys[1:]
				}
			}
			byRow[m.ID] = e
		}
	}

	return byRow, nil
}

// discard deletes a withheld event. The same transaction records the keys of both versions, so that neither counts as lost.
func (w *withheldRound) discard(ctx context.Context, d *database, m recovery.Sent, lostKeys []string) error {
	id := inbox.StoredKey(m.Message.Metadata["event_id"])
	detail := fmt.Sprintf("%s to %s was discarded as a repeat of %s", id, m.Topic, lostKeys[0])
	note := w.config.Note

	return d.store.DB.Write(ctx, func(q *sqldb.Tx) error {
		for _, key := range slices.Compact(append([]string{id}, lostKeys...)) {
			w.logs[d].audit.RecordIn(q, driver.Action{
				Who: note.Who, Why: note.Why, Action: audit.ActionMatched, Key: key, Detail: detail,
			})
		}
		d.store.DeleteWithheld(q, m.ID)
		return nil
	})
}

func (w *withheldRound) countUndecided(topic databaseTopic, e evidence) {
	u := w.undecided[topic]
	if u == nil {
		u = &undecided{atRisk: make(map[string]bool)}
		w.undecided[topic] = u
	}

	u.events++
	if e.allHaveContent() {
		u.matchable++
	}
	for _, consumer := range e.atRisk {
		u.atRisk[consumer] = true
	}
}
