package trace

// Operators know an order by its number, which is often the lane of its messages and not their idempotency key.

import (
	"context"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/operate/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// laneRows is how many stored messages of a lane an explanation has.
	laneRows = 20
	// idsAtOnce limits the values of one statement.
	idsAtOnce = 500
)

// Lane has the stored messages of the lanes with one name.
type Lane struct {
	// Retries begin with the messages in front.
	Retries []waiting.Retry
	// More says that further messages wait behind them.
	More bool
	// Searched is false if no consumer has lanes in a table.
	Searched bool
}

// hasLanes reports whether any consumer keeps messages in table sekali_queued. Other searches report an unavailable inbox.
func hasLanes(ctx context.Context, s *system.System) bool {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	all, err := private.Of(s.Letters).Queues(ctx, nil)

	return err != nil || slices.ContainsFunc(all, func(q dlq.Status) bool { return queues.TraitsOf(q).DatabaseQueues })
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

// lettersOfLane reads the headers of all letters in these states, because no index has their lanes.
func lettersOfLane(ctx context.Context, t system.Table, name string, states ...dlq.State) (all []*dlq.Letter, err error) {
	f := dlq.Filter{States: states, Headers: map[string]string{wire.HeaderLane: name}, Limit: journeyLimit}
	for l, err := range t.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return nil, err
		}
		all = append(all, l)
	}

	return all, nil
}

// addLane adds what waits in the lanes of this name. It looks for their open dead letters only if the name is no key.
func (e *Explanation) addLane(ctx context.Context, s *system.System, name string) {
	if !hasLanes(ctx, s) {
		return
	}

	isKey := e.Known()
	e.Lane, e.Unknown = readLane(ctx, s, name, laneRows, e.Unknown)
	if isKey {
		return
	}

	for _, t := range s.Tables() {
		found, err := lettersOfLane(ctx, t, name, dlq.Waiting, dlq.Sending, dlq.Parked)
		if err == nil {
			err = e.addLetters(ctx, s, t, found)
		}
		if err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, t.Unreachable(err))
		}
	}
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
	if isKey || !hasLanes(ctx, s) {
		return
	}

	var lane Lane
	lane, e.Unknown = readLane(ctx, s, e.Key, waiting.MaxLimit, e.Unknown)
	for _, r := range lane.Retries {
		e.keep(r.Key, advice.RetriesShow.ID(r.Ref.String()))
	}

	for _, t := range s.Tables() {
		found, err := lettersOfLane(ctx, t, e.Key, dlq.States()...)
		if err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, t.Unreachable(err))
		}
		for _, l := range found {
			e.keep(l.Key, advice.DLQShow.ID(s.Ref(t.Name, l.ID)))
		}
	}
	e.IsLane = e.Kept > 0
}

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
	for _, key := range slices.Concat(wire.StoredForms(e.Key), e.Caused) {
		keys = append(keys, url.QueryEscape(key))
	}

	return db.Write(ctx, func(q *sqldb.Tx) error {
		holds := " FROM " + queued.Table + " WHERE " + queued.IsHold(q.Dialect)
		if !q.One([]any{new(int64)}, "SELECT id"+holds+" LIMIT 1") { // an older table also lacks the column held_key
			return nil
		}

		var ids []int64
		for some := range slices.Chunk(keys, idsAtOnce) {
			q.Each(func(scan func(...any)) {
				var id int64
				scan(&id)
				ids = append(ids, id)
			}, "SELECT id"+holds+" AND held_key IN ?", some)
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
