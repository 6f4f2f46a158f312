package trace

// A half-done order has two halves: claims for the events that were processed, and rows for those that wait. A History
// shows both, from all databases. It only informs: many customers can share a part of a key, so an erase never uses it.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// HistoryNote says what a History cannot have.
const HistoryNote = "A processed message is missing here if its claim was purged, or has this text neither as its lane nor " +
	"as a part of its key. Messages in the broker are missing, too."

// Entry is one line of the history of a text, such as an order number.
type Entry struct {
	Fact

	Key string `json:"key"`
	// Type says which event it is, see identity.TypeLabel. A claim has it only if it was found by its lane.
	Type string `json:"type,omitempty"`
	// Due says that At is when the message is due, and not when something happened.
	Due bool `json:"due,omitempty"`
	// Row is set for the letters, retries, timers, set-aside messages and calls that an operator can open.
	Row waiting.Ref `json:"-"`
}

// placedAt is the entry's time in a history. A message that has failed stands where it first ran, and not where it is due
// again, which may be after the later messages of its order. It is zero if the message waits for an earlier one.
func (e Entry) placedAt() time.Time {
	if e.Due {
		return cmp.Or(e.firstFailure, e.At)
	}

	return e.At
}

// repeats reports whether two searches have found the same thing. Two messages that wait can differ only in their rows.
func (e Entry) repeats(other Entry) bool {
	inOtherRow := e.Row.ID != 0 && other.Row.ID != 0 && e.Row.ID != other.Row.ID
	return e.Key == other.Key && e.Fact == other.Fact && !inOtherRow
}

// historyLimit is how many claims of each consumer a history has, and how many stored messages.
func historyLimit(full bool) int {
	if full {
		return 10 * journeyLimit
	}

	return journeyLimit
}

// noteLane takes what the explanation has found by the lane. The messages that its claims have caused belong to the history.
func (s *textSearch) noteLane(sys *system.System, lane Lane) {
	for _, c := range lane.Processed {
		s.causes[wire.HashKey(c.Claim.Key)] = true
	}

	processedIn := func(database string) string {
		return searchedTable{what: "processed messages", database: sys.Label(database)}.name()
	}
	for _, database := range lane.cutIn {
		s.omit(OmittedHistory, processedIn(database)).Count = historyLimit(s.full)
	}
	for _, database := range lane.unkeptIn {
		s.omit(OmittedLanes, processedIn(database))
	}
}

// searchKeys finds the claims and the unfinished calls whose keys have the text as a part.
func (s *textSearch) searchKeys(ctx context.Context, sys *system.System, e *Explanation) {
	if !wire.PlainText(s.text) { // such a key is stored as a hash
		return
	}

	for _, d := range sys.Databases {
		if d.Inbox == nil || slices.ContainsFunc(e.Unknown, d.Unreachable(system.PartInbox, nil).SamePart) {
			continue
		}

		limited, cancel := context.WithTimeout(ctx, sys.Timeout)
		if err := s.searchKeysOf(limited, d, e.Claims); err != nil {
			s.omitAfter(limited, searchedTable{what: "keys of processed messages", database: sys.Label(d.Name)}, d.Explained(err))
		}
		cancel()
	}
}

// searchKeysOf searches one database. Only a full search includes the consumers that have the text as a whole key in known.
func (s *textSearch) searchKeysOf(ctx context.Context, d system.Database, known []Claim) error {
	consumers, err := d.Inbox.Consumers(ctx)
	consumers = slices.DeleteFunc(consumers, func(c inbox.Consumer) bool {
		isWholeKey := slices.ContainsFunc(known, func(k Claim) bool { return k.Found && k.Database == d.Name && k.Claim.Consumer == c.Name })
		return !mayHaveParts(c.KeyRule) || isWholeKey && !s.full
	})
	if err != nil || len(consumers) == 0 {
		return err
	}

	store, isSQL := inboxlink.Of(d.Inbox).Store.(sqldb.InboxStore)
	if !isSQL {
		for _, c := range consumers {
			s.omit(OmittedNoRanges, c.Name)
		}
		return nil
	}

	var claims []inbox.Claim
	err = store.ReadKeys(ctx, func(reader sqldb.KeyReader) error {
		for _, c := range consumers {
			keys, err := s.keysOf(reader, c.Name)
			if err != nil {
				return err
			}
			for _, key := range keys {
				claims = append(claims, inbox.Claim{Consumer: c.Name, Key: key})
			}
		}

		return nil
	})
	if err != nil {
		return err
	}

	records, err := d.Inbox.Lookup(ctx, claims...)
	if err != nil {
		return err
	}
	for _, r := range records {
		if r.Found { // or it was purged meanwhile
			s.history = append(s.history, Entry{Fact: Claim{r, d.Name}.fact(), Key: r.Claim.Key})
			s.causes[wire.HashKey(r.Claim.Key)] = true
		}
	}

	return s.searchCalls(ctx, d)
}

func (s *textSearch) keysOf(reader sqldb.KeyReader, consumer string) (keys []string, err error) {
	search := partSearch{reader: reader, consumer: consumer, text: s.text, limit: historyLimit(s.full)}
	switch {
	case s.full:
		err = search.readAll()
	case !reader.SortsByBytes():
		s.omit(OmittedCollation, consumer)
	default:
		var complete bool
		complete, err = search.readRanges()
		if err == nil && !complete && !search.foundAsFirstPart() {
			s.omit(OmittedFirstParts, consumer).Count = maxFirstParts
		}
	}

	if len(search.found) > search.limit {
		s.omit(OmittedHistory, consumer).Count = search.limit
		return search.found[:search.limit], err
	}

	return search.found, err
}

// searchCalls leaves out the calls that are done, because they have claims.
func (s *textSearch) searchCalls(ctx context.Context, d system.Database) error {
	if d.Calls == nil {
		return nil
	}

	for _, state := range []string{"uncertain", "open", "made"} {
		found, err := d.Calls.List(ctx, calls.Filter{State: state, Limit: s.rowLimit + 1})
		if err != nil {
			return err
		}
		if len(found) > s.rowLimit {
			s.omit(OmittedCalls, state+" calls of "+d.Name).Count = s.rowLimit
		}

		for _, call := range found {
			if hasPart(call.Key, s.text) {
				row := waiting.Ref{Database: d.Name, ID: call.ID}
				s.history = append(s.history, Entry{Fact: Call{call, d.Name}.fact(), Key: call.Key, Row: row})
			}
		}
	}

	return nil
}

// addToHistory keeps a stored message whose key has the text as a part, or that the handler of such a key has published.
func (s *textSearch) addToHistory(database string, c candidate) (added bool) {
	isEffect := len(s.causes) > 0 && s.causes[wire.HashKey(c.cause)]
	if !hasPart(c.Label, s.text) && !isEffect {
		return false
	}

	s.storedInHistory++
	if limit := historyLimit(s.full); s.storedInHistory > limit {
		if s.storedInHistory == limit+1 {
			s.omit(OmittedHistory, "stored messages").Count = limit
		}
		return false
	}

	row := waiting.Ref{Database: database, InOutbox: c.inOutbox, ID: c.ID}
	s.history = append(s.history, c.entry(row))

	return true
}

func (c candidate) entry(row waiting.Ref) Entry {
	fact := Fact{What: string(c.kind), Where: c.Place, Text: c.kind.Noun(), At: c.At, Database: row.Database}
	entry := Entry{Fact: fact, Key: c.Label}
	switch c.kind {
	case MatchLetter:
		entry.Fact = letterFact(c.Place, cmp.Or(c.FirstFailure, c.At), dlq.State(c.State), row)
		entry.Row = row
	case MatchRetry:
		retry := waiting.Retry{Error: wire.MaskReason(c.Error)}
		if c.Headers[wire.HeaderPendingDue] != nil {
			retry.State = waiting.Pending
		} else if c.At.IsZero() {
			retry.State = waiting.Behind
		}
		entry.Text = retryText(retry)
		entry.firstFailure = c.FirstFailure
		entry.Due = !c.At.IsZero()
		entry.Row = row
	case MatchTimer:
		entry.Due = true
		entry.Row = row
	case MatchAside:
		entry.Stuck = true
		entry.Row = row
	case MatchUncollected:
		entry.Stuck = true
	case MatchAction:
		entry.Text = c.State
	case MatchUnsent, MatchSent:
	}

	return entry
}

// WordsBesideHistory returns the matches of whole words that the History does not show.
func (e *Explanation) WordsBesideHistory() []Match {
	return slices.DeleteFunc(slices.Clone(e.Search.Words), func(m Match) bool { return m.inHistory })
}

// completeHistory adds what the explanation has found by key, lane or group to the entries of a search, and sorts them.
// Without a message that has the text as its lane or in its key, there is no history: it would repeat the explanation.
func (e *Explanation) completeHistory(text string, found []Entry) {
	known := slices.Concat(e.journeyEntries(), e.laneEntries())
	isPart := slices.ContainsFunc(known, func(entry Entry) bool { return hasPart(entry.Key, text) })
	if len(found) == 0 && !isPart && !e.Lane.hasOthers(e.Chain) {
		return
	}

	var entries []Entry
	for _, c := range e.Lane.Processed { // first, because only these claims have types
		entries = append(entries, Entry{Fact: c.fact(), Key: c.Claim.Key, Type: c.Claim.Type})
	}
	for _, entry := range slices.Concat(known, found) {
		isRepeated := slices.ContainsFunc(entries, entry.repeats)
		if !isRepeated {
			entries = append(entries, entry)
		}
	}

	// A message without a time waits for an earlier one, so it comes last.
	slices.SortStableFunc(entries, func(a, b Entry) int {
		if a.placedAt().IsZero() || b.placedAt().IsZero() {
			return b.placedAt().Compare(a.placedAt())
		}
		return a.placedAt().Compare(b.placedAt())
	})
	e.History = entries
}

// journeyEntries omits dead letters. laneEntries lists them, together with the other dead letters of their lane.
func (e *Explanation) journeyEntries() (entries []Entry) {
	for _, key := range e.Journey.keys() {
		for _, f := range e.Journey.find(key).Facts {
			if f.What != "unknown" && f.What != "letter" && f.What != "held" {
				entries = append(entries, Entry{Fact: f, Key: key, Due: f.What == "timer"})
			}
		}
	}
	for _, g := range e.Gaps {
		entries = append(entries, Entry{Fact: heldFact(g), Key: g.Group})
	}

	return entries
}

func (e *Explanation) laneEntries() (entries []Entry) {
	for _, l := range e.Letters {
		row := waiting.Ref{Database: l.In, ID: l.ID}
		fact := letterFact(cmp.Or(l.Consumer, l.Queue), cmp.Or(l.FirstFailure, l.DiedAt, l.CollectedAt), l.State, row)
		entries = append(entries, Entry{Fact: fact, Key: l.Key, Type: l.Type(), Row: row})
	}

	for _, r := range e.Lane.Retries {
		inJourney := slices.ContainsFunc(e.Unsent, func(u Unsent) bool {
			return u.Topic == r.Queue && cmp.Or(u.Key, u.EventID) == r.Label()
		})
		if inJourney {
			continue
		}

		fact := Fact{What: string(MatchRetry), Where: cmp.Or(r.Consumer, r.Queue), Text: retryText(r), Database: r.Ref.Database}
		if r.State != waiting.Behind {
			fact.At = r.Due
			fact.firstFailure = r.FirstFailure
		}
		entries = append(entries, Entry{Fact: fact, Key: r.Label(), Type: r.Type, Due: !fact.At.IsZero(), Row: r.Ref})
	}

	return entries
}

func retryText(r waiting.Retry) string {
	switch {
	case r.State == waiting.Withheld:
		return withheldText
	case r.Letter != nil:
		return "waits behind dead letter " + r.Letter.String()
	case r.State == waiting.Behind:
		return "waits behind an earlier message"
	case r.State == waiting.Running:
		return "runs now"
	case r.State == waiting.Recovering:
		return "waits for the end of a recovery"
	case r.State == waiting.Pending:
		return fmt.Sprintf("is pending: %.100s", errortext.Failure(r.Error).Headline())
	case r.Error != "":
		firstLine, _, _ := strings.Cut(r.Error, "\n")
		return fmt.Sprintf("waits for a retry: %.100s", firstLine)
	}

	return "waits to run"
}
