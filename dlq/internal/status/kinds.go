package status

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Kind is dlq.Kind.
type Kind struct {
	ID     string      `json:"kind"`             // ID for Filter.Kind.
	Queue  string      `json:"queue"`            // Queue they died in.
	Broker string      `json:"broker,omitempty"` // Broker of the queue, unless it is RabbitMQ or has no name.
	Reason dead.Reason `json:"reason"`           // Reason in one word.
	Shape  string      `json:"shape"`            // Shape of their error: without what is ignored.
	Count  int64       `json:"count"`            // Count of letters.
	// Since is the first failure of any of them, and Last is when the last one died.
	Since   time.Time `json:"since"`
	Last    time.Time `json:"last"`
	Example int64     `json:"example"`         // Example is the ID of the newest letter.
	Error   string    `json:"error,omitempty"` // Error is the whole error of the newest letter, without secrets.

	virtualHost string
	amqp        bool
}

// Kinds implements dlq.Letters.Kinds.
func Kinds(ctx context.Context, l *store.Table, f query.Filter) (kinds []Kind, err error) {
	defer store.Explainf(&err, "group letters")
	if err := query.Countable(f); err != nil {
		return nil, err
	}
	from, args := jumps+groups, []any{f.States}
	if l.DB.GroupJumps {
		from = grouped + groups
	}
	if len(f.States) == 0 {
		args[0] = dead.States()
	}
	if f.Kind != "" {
		from, args = from+" AND kind = ?", append(args, f.Kind)
	}
	if !reflect.DeepEqual(f, query.Filter{All: f.All, States: f.States, Kind: f.Kind}) {
		var where string
		where, args = query.Where(f)
		from = "SELECT count(*) AS letters, MIN(failed_since) AS since, MAX(dead_since) AS last, MAX(id) AS newest FROM sekali_dead_letters" + where + " GROUP BY kind"
	}
	found := make(map[string]*Kind)
	err = l.Read(ctx, func(q *store.Tx) {
		q.Each(func(scan func(...any)) {
			var k Kind
			var text, key string
			scan(&k.ID, &k.Queue, &k.virtualHost, &k.amqp, &k.Reason, &k.Shape, &k.Count, sqldb.Micros{Into: &k.Since}, sqldb.Micros{Into: &k.Last}, &k.Example, &text, &key)
			k.Error, k.Shape = dead.Masked(text, k.Shape, key)
			if !k.amqp {
				k.Broker = k.virtualHost
			}
			if found[k.ID] == nil {
				found[k.ID] = &k
			} else {
				found[k.ID].add(k)
			}
		}, "SELECT kind, queue, virtual_host, amqp, reason, shape, letters, "+q.Time("since")+", "+q.Time("last")+", id, error_text, message_key FROM ("+from+") g JOIN sekali_dead_letters ON id = newest", args...)
	})
	for _, k := range found {
		kinds = append(kinds, *k)
	}
	slices.SortFunc(kinds, func(x, y Kind) int { return cmp.Or(cmp.Compare(y.Count, x.Count), cmp.Compare(x.ID, y.ID)) })
	return kinds, err
}

// queueAmong is dead.QueueAmong for the letters of the kind.
func (k *Kind) queueAmong(consumers []dead.Registered) string {
	l := &dead.Letter{Queue: k.Queue, VirtualHost: k.virtualHost}
	dead.StoredOf(l).AMQP = k.amqp

	return dead.QueueAmong(l, consumers)
}

// add letters of the same kind that are in another state.
func (k *Kind) add(more Kind) {
	k.Count += more.Count
	k.Since = times.Earlier(k.Since, more.Since)
	if more.Last.After(k.Last) {
		k.Last, k.Example, k.Error = more.Last, more.Example, more.Error
	}
}

// groups reads the groups of each state and kind, from (state, kind), which is jumps or grouped. In an index, the
// database counts a million letters in a tenth of a second, and finds the first and the last at once. A plain GROUP BY
// of all letters takes several times as long.
const groups = ` SELECT
	(SELECT count(*) FROM sekali_dead_letters l WHERE l.state = k.state AND l.kind = k.kind) AS letters,
	(SELECT failed_since FROM sekali_dead_letters l WHERE l.state = k.state AND l.kind = k.kind ORDER BY failed_since LIMIT 1) AS since,
	(SELECT dead_since FROM sekali_dead_letters l WHERE l.state = k.state AND l.kind = k.kind ORDER BY dead_since DESC LIMIT 1) AS last,
	(SELECT id FROM sekali_dead_letters l WHERE l.state = k.state AND l.kind = k.kind ORDER BY dead_since DESC, id DESC LIMIT 1) AS newest
	FROM k WHERE kind IS NOT NULL`

// jumps finds the states and their kinds, one after the other, in an index.
const jumps = `WITH RECURSIVE
	s (state) AS (
		SELECT MIN(state) FROM sekali_dead_letters
		UNION ALL SELECT (SELECT MIN(l.state) FROM sekali_dead_letters l WHERE l.state > s.state) FROM s WHERE s.state IS NOT NULL),
	k (state, kind) AS (
		SELECT state, (SELECT MIN(l.kind) FROM sekali_dead_letters l WHERE l.state = s.state) FROM s WHERE state IN ?
		UNION ALL SELECT state, (SELECT MIN(l.kind) FROM sekali_dead_letters l WHERE l.state = k.state AND l.kind > k.kind) FROM k WHERE kind IS NOT NULL)`

// grouped does the same on a database whose GROUP BY jumps by itself.
const grouped = `WITH k (state, kind) AS (SELECT state, kind FROM sekali_dead_letters WHERE state IN ? GROUP BY state, kind)`

// Deaths counts the letters that f chooses by the time at which they died: their number in each
// period, by its begin. f must not have Headers, Verdicts or Limit.
func Deaths(ctx context.Context, l *store.Table, f query.Filter, period time.Duration) (deaths map[time.Time]int64, err error) {
	defer store.Explainf(&err, "count deaths")
	if err := query.Countable(f); err != nil {
		return nil, err
	}
	if period < time.Second {
		return nil, fmt.Errorf("period %s: use at least a second", period)
	}
	deaths = make(map[time.Time]int64)
	where, args := query.Where(f)
	err = l.Read(ctx, func(q *store.Tx) {
		at := q.Time("dead_since")
		q.Each(func(scan func(...any)) {
			var begin time.Time
			var n int64
			scan(sqldb.Micros{Into: &begin}, &n)
			deaths[begin] = n
		}, "SELECT "+at+" - "+at+" % "+strconv.FormatInt(period.Microseconds(), 10)+", count(*) FROM sekali_dead_letters"+where+" GROUP BY 1", args...)
	})
	return deaths, err
}
