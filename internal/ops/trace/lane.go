package trace

// Operators know an order by its number, which is often the lane of its messages and not their idempotency key.

import (
	"cmp"
	"context"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// laneRows is how many stored messages of a lane an explanation has.
	laneRows = 20
	// idsAtOnce limits the values of one statement.
	idsAtOnce = 500
)

// Lane has the messages of the lanes with one name.
type Lane struct {
	// Processed has the newest claims of each database, with their types, the oldest first.
	Processed []Claim
	// Retries begin with the messages in front.
	Retries []waiting.Retry
	// More says that further messages wait behind them.
	More bool
	// Searched is false if no consumer has lanes in a table.
	Searched bool

	hasLetters bool     // Explanation.Letters has some that were found only by their lane
	cutIn      []string // the databases that have older claims than Processed
	unkeptIn   []string // the databases whose table of claims has no columns for lanes
}

// Advice is empty unless a failed message blocks the lane.
func (l Lane) Advice() string {
	if slices.ContainsFunc(l.Retries, waiting.Retry.ShowsBlockedLane) {
		return waiting.NeedsLaterMessage
	}

	return ""
}

// hasOthers reports whether the lane has messages whose key is not its name.
func (l Lane) hasOthers(name string) bool {
	return l.hasLetters ||
		slices.ContainsFunc(l.Processed, func(c Claim) bool { return !wire.IsKey(c.Claim.Key, name) }) ||
		slices.ContainsFunc(l.Retries, func(r waiting.Retry) bool { return !wire.IsKey(r.Label(), name) })
}

// laneHeaders returns the headers in which the dead letters of the system have their lanes. There are none unless a
// consumer keeps messages in table sekali_queued. Other searches report an unavailable inbox.
func laneHeaders(ctx context.Context, s *system.System) (headers []string) {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	all, err := private.Of(s.Letters).Queues(ctx, nil)
	if err != nil {
		return []string{wire.HeaderLane, wire.RecordKey, wire.JMSGroup}
	}

	for _, q := range all {
		traits := queues.TraitsOf(q)
		if traits.DatabaseQueues {
			headers = append(headers, wire.HeaderLane)
		}
		if traits.Log {
			headers = append(headers, wire.RecordKey)
		}
		if traits.Addresses {
			headers = append(headers, wire.JMSGroup)
		}
	}
	slices.Sort(headers)

	return slices.Compact(headers)
}

// readLane uses an index. It adds to unknown the databases of which that has no part yet.
func readLane(ctx context.Context, s *system.System, name string, limit int, unknown []system.Unknown) (Lane, []system.Unknown) {
	query := waiting.RetryQuery{Query: waiting.Query{Limit: limit}, Lane: name}
	page, _ := waiting.ListRetries(ctx, s, query) // only a position can be wrong
	for _, u := range page.Unread {
		if !slices.ContainsFunc(unknown, func(known system.Unknown) bool { return known.Name == u.Name }) {
			unknown = append(unknown, u)
		}
	}

	return Lane{Retries: page.Items, More: page.Next != "", Searched: true}, unknown
}

// lettersOfLane reads the headers of all letters in these states, because no index has their lanes. It returns the oldest
// first.
func lettersOfLane(ctx context.Context, t system.Table, name string, headers []string, states ...dlq.State) (all []*dlq.Letter, err error) {
	for _, header := range headers {
		f := dlq.Filter{States: states, Headers: map[string]string{header: name}, Limit: journeyLimit}
		for l, err := range t.Each(ctx, f, dlq.OldestFirst) {
			if err != nil {
				return nil, err
			}
			all = append(all, l)
		}
	}
	slices.SortFunc(all, func(a, b *dlq.Letter) int { return cmp.Compare(a.ID, b.ID) })

	return slices.CompactFunc(all, func(a, b *dlq.Letter) bool { return a.ID == b.ID }), nil
}

// addLane adds what was processed in the lanes of this name, what waits in them, and their open dead letters. The search
// for letters is slow, so it is left out if the name is a key, and no other message is known to have it as its lane.
func (e *Explanation) addLane(ctx context.Context, s *system.System, name string, claims int) {
	isKey := e.Known()
	headers := laneHeaders(ctx, s)
	if len(headers) > 0 {
		e.Lane, e.Unknown = readLane(ctx, s, name, laneRows, e.Unknown)
	}

	for _, d := range s.Databases {
		if d.Inbox == nil || slices.ContainsFunc(e.Unknown, d.Unreachable(system.PartInbox, nil).SamePart) {
			continue
		}

		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		if err := e.Lane.readProcessed(limited, d, name, claims); err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, d.Unreachable(system.PartInbox, err))
		}
		cancel()
	}

	if isKey && !e.Lane.hasOthers(name) {
		e.Lane.unkeptIn = nil
		return
	}
	for _, t := range s.Tables() {
		if err := e.addLettersOfLane(ctx, s, t, name, headers); err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, t.Unreachable(err))
		}
	}
}

func (e *Explanation) addLettersOfLane(ctx context.Context, s *system.System, t system.Table, name string, headers []string) error {
	found, err := lettersOfLane(ctx, t, name, headers, dlq.Waiting, dlq.Sending, dlq.Parked)
	found = slices.DeleteFunc(found, func(l *dlq.Letter) bool {
		return slices.ContainsFunc(e.Letters, func(known Letter) bool { return known.ID == l.ID && known.In == s.Label(t.Name) })
	})
	if err != nil || len(found) == 0 {
		return err
	}

	e.Lane.hasLetters = true
	return e.addLetters(ctx, s, t, found)
}

// readProcessed adds at most limit claims of one database. It uses an index.
func (l *Lane) readProcessed(ctx context.Context, d system.Database, name string, limit int) error {
	store, isSQL := inboxlink.Of(d.Inbox).Store.(sqldb.InboxStore)
	if !isSQL {
		return nil
	}
	if !store.ClaimsTable().Lanes && l.Searched {
		l.unkeptIn = append(l.unkeptIn, d.Name)
	}

	claims, err := store.ClaimsOfLane(ctx, name, limit+1)
	if err != nil || len(claims) == 0 {
		return err
	}
	if len(claims) > limit {
		claims = claims[:limit]
		l.cutIn = append(l.cutIn, d.Name)
	}

	records, err := d.Inbox.Lookup(ctx, claims...)
	for i, r := range slices.Backward(records) {
		if r.Found { // or it was purged meanwhile
			r.Claim = claims[i]
			l.Processed = append(l.Processed, Claim{r, d.Name})
		}
	}

	return err
}

// MayWaitUnseen returns the consumers in whose retry queues the message may be: they have no claim, and nothing else
// says where it is.
func (e *Explanation) MayWaitUnseen() []string {
	if len(e.Letters)+len(e.Unsent)+len(e.Gaps)+len(e.Lane.Retries) > 0 {
		return nil
	}

	return slices.DeleteFunc(slices.Clone(e.unlisted), func(consumer string) bool {
		return slices.ContainsFunc(e.Claims, func(c Claim) bool { return c.Found && c.Claim.Consumer == consumer })
	})
}

// keepLane names the messages whose lane is the key to erase, if that is no message's own key. They stay, because a lane
// may be a product or a region, which many customers share.
func (e *Erased) keepLane(ctx context.Context, s *system.System) {
	isKey := e.Letters+e.Unsent+e.Sent+e.Held+e.Responses+e.Kept > 0 || len(e.Processed) > 0
	if isKey {
		return
	}
	headers := laneHeaders(ctx, s)
	if len(headers) == 0 {
		return
	}

	var lane Lane
	lane, e.Unknown = readLane(ctx, s, e.Key, waiting.MaxLimit, e.Unknown)
	for _, r := range lane.Retries {
		e.keep(r.Key, advice.RetriesShow.ID(r.Ref.String()))
	}

	for _, t := range s.Tables() {
		found, err := lettersOfLane(ctx, t, e.Key, headers, dlq.States()...)
		if err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, t.Unreachable(err))
		}
		for _, l := range found {
			e.keep(l.Key, advice.DLQShow.ID(s.Ref(t.Name, l.ID)))
		}
	}
	e.IsLane = e.Kept > 0
}

// countLanes counts the claims that have the key to erase as their lane, and the claims of its messages that have any lane.
func (e *Erased) countLanes(ctx context.Context, s *system.System) {
	for _, d := range s.Databases {
		if d.Inbox == nil {
			continue
		}
		store, isSQL := inboxlink.Of(d.Inbox).Store.(sqldb.InboxStore)
		if !isSQL {
			continue
		}

		n, err := store.CountLanes(ctx, e.Key, e.storedKeys())
		e.Lanes += n
		if err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, d.Unreachable(system.PartDatabase, err))
		}
	}
}

// storedKeys returns the key to erase, and the keys of the messages that it has caused.
func (e *Erased) storedKeys() []string { return slices.Concat(wire.StoredForms(e.Key), e.Caused) }

// eraseHolds opens the lanes that waited for the erased letters, because a hold has the names of its lane and of the
// letter's key. A running service would do so too, but it may never run again.
func (e *Erased) eraseHolds(ctx context.Context, d system.Database) error {
	if d.Link == nil {
		return nil
	}
	db := d.Link.Outbox
	if exists, err := queued.Beside(ctx, db); !exists {
		return err
	}

	var keys []string
	for _, key := range e.storedKeys() {
		keys = append(keys, url.QueryEscape(key))
	}

	return db.Write(ctx, func(q *sqldb.Tx) error {
		holds := " FROM " + queued.Table + " WHERE " + queued.IsHold(q.Dialect)

		var ids []int64
		for some := range slices.Chunk(keys, idsAtOnce) {
			ids = append(ids, sqldb.Column[int64](q, "SELECT id"+holds+" AND held_key IN ?", some)...)
		}
		for some := range slices.Chunk(ids, idsAtOnce) {
			q.Exec(q.DeleteByID(queued.Table)+"id IN ?", some)
		}
		if len(ids) > 0 {
			queued.Repair(db, q)
		}

		return nil
	})
}
