package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// strandedAfter is how long a row may be due in a queue without a consumer, such as a dead letter queue.
const strandedAfter = time.Minute

// shownGroups is how many blocked lanes of a queue are named.
const shownGroups = 3

// tableQueue is one private queue in the table of a database.
type tableQueue struct {
	queued.Summary

	database string
	groups   []queued.Blocked
	held     queued.Held
}

func readTableQueues(q *sqldb.Tx, d system.Database, limit int) (tables []tableQueue) {
	var all []queued.Summary
	if limit > 0 {
		all = queued.SummarizeFirst(q, limit)
	} else {
		all = queued.Summarize(q)
	}

	for _, s := range all {
		t := tableQueue{Summary: s, database: d.Name}
		queue := queued.NewQueue(d.Link.Outbox, s.Broker, s.Queue)
		switch {
		case s.Behind == 0:
		case limit > 0:
			t.groups = queue.MostBlockedAmong(q, shownGroups, limit)
		default:
			sharesName := slices.ContainsFunc(all, func(o queued.Summary) bool { return o.Queue == s.Queue && o.Broker != s.Broker })
			t.groups = queue.MostBlocked(q, shownGroups, sharesName)
		}
		if s.Behind > 0 && (s.Holds > 0 || s.Partial) {
			t.held = queue.Held(q)
		}
		tables = append(tables, t)
	}

	return tables
}

// addStored gives a queue its rows.
func (h Health) addStored(q *queues.Queue, t tableQueue) {
	q.Retries.Behind = t.Behind
	q.Retries.Pending = t.Pending
	q.Retries.Groups = t.groups
	q.Stored.Age = max(t.Blocked, t.Overdue)

	if inDepth := h.embedded && q.Broker != nil; !inDepth { // only a service's broker counts the table
		q.Stored.Ready = t.Ready
	}
}

// judgeStored raises each delay to the age of the queue's stored messages. It follows the rules about depth and rate,
// because a consumer whose lanes wait for retries is neither idle nor slow.
func (h *Health) judgeStored() {
	for i := range h.Queues {
		q := &h.Queues[i]
		d := &q.Delay
		broker := cmp.Or(q.BrokerName, q.ID().Host) // after a move, only the queue names it
		hasTable := traits.Decode(broker, q.Traits).DatabaseQueues
		q.Stored.Unread = hasTable && !q.Retries.Known && h.Lacks(system.PartOutbox, q.Inbox)

		switch {
		case d.Behind:
			d.Value = max(d.Value, q.Stored.Age)
		case q.Stored.Unread:
			d.Known = false
		case q.State == dlq.Runs && q.Stored.Age > d.Value:
			d.Known = true
			d.OfStored = true
			d.Value = q.Stored.Age
			d.Limit = cmp.Or(d.Limit, DefaultMaxDelay)
			d.Behind = d.Exceeded()
		}
	}
}

func (t tableQueue) id() wire.QueueID { return wire.QueueOn(t.Broker, t.Queue) }

func (t tableQueue) belongsTo(q queues.Queue) bool {
	return q.Consumer != "" && q.Inbox == t.database && q.ID() == t.id()
}

// mayUseTable reports whether the registry or the table itself says that a consumer has messages in the database.
func (h Health) mayUseTable(q queues.Queue) bool {
	hasRows := slices.ContainsFunc(h.tableQueues, func(t tableQueue) bool { return t.belongsTo(q) || t.hasLettersOf(q) })
	return hasRows || queues.TraitsOf(q.Status).DatabaseQueues
}

// hasLettersOf reports whether the rows are uncollected or unstorable dead letters of q.
func (t tableQueue) hasLettersOf(q queues.Queue) bool {
	return t.database == q.Inbox && t.id().Host == q.ID().Host && strings.HasPrefix(t.Queue, q.ID().Name+".dlq")
}

// isCountedIn reports whether the depth of q has these unstorable letters. Only a service's broker counts the table.
func (t tableQueue) isCountedIn(q queues.Queue) bool {
	return q.Broker != nil && q.ID().Host == t.id().Host && q.Broker.UnstorableIn[t.Queue] > 0
}

// addTableQueues adds the rows that wait too long. The broker's depth does not show them.
func (h Health) addTableQueues(p *problem.List) {
	for _, t := range h.tableQueues {
		if strings.HasSuffix(t.Queue, wire.Unstorable) {
			if !slices.ContainsFunc(h.Queues, t.isCountedIn) {
				*p = append(*p, queues.Unstorable(t.Queue, int(t.Rows)))
			}
			continue
		}

		at := slices.IndexFunc(h.Queues, t.belongsTo)
		if at < 0 {
			if t.Overdue > strandedAfter {
				p.Addf(problem.Problem{Area: problem.InOutbox, Kind: problem.KindOutboxStuck, Database: t.database},
					"%s: table %s has %s for queue %q, which nothing reads: start the service that reads this queue on "+
						"broker %q. A queue that ends with .dlq has dead letters, which that service collects",
					t.database, queued.Table, queues.AtLeast(t.Rows-t.Holds, "message", t.Partial), t.Queue, t.Broker)
			}
			continue
		}

		q := h.Queues[at]
		switch about, limit := q.Problem(problem.InConsumer, problem.KindBehind), cmp.Or(q.Delay.Limit, DefaultMaxDelay); {
		case limit < 0 || q.Down() || q.State == dlq.Retired || q.Delay.Behind && !q.Delay.OfStored:
		case t.Blocked > limit && t.held.Lanes > 0:
			p.Addf(about, "%s: dead letters hold up %s; lane %q waits behind dead "+
				"letter %d. Redrive or discard each letter, also if it is parked: %s",
				q.Label(), queues.AtLeast(t.held.Lanes, "lane", t.held.Partial), t.held.Lane, t.held.Letter,
				advice.DLQList.Flag("--queue", q.Name).Flag("--state", "waiting,parked"))
		case t.Blocked > limit && q.Retries.Count == 0:
			p.Addf(about, "%s: its lanes have yet to catch up on %s, of which the oldest has waited for %s: "+
				"find what slows its handler or its database, because a lane runs one message at a time",
				q.Label(), queues.AtLeast(t.Behind, "stored message", t.Partial), t.Blocked.Round(time.Second))
		case t.Blocked > limit:
			q.Failing = nil // only the errors of its retries hold up lanes
			p.Addf(about, "%s: retries hold up %s of their lanes, the oldest for %s: %s. After you have fixed that: %s",
				q.Label(), queues.AtLeast(t.Behind, "later message", t.Partial), t.Blocked.Round(time.Second),
				advice.Read(causeOf(q, h.At)), advice.InboxRetryNow.With(q.Consumer).Why())
		case t.Overdue > limit:
			p.Addf(about, "%s: retries or redrives have been due for %s: add instances, or raise Concurrency",
				q.Label(), t.Overdue.Round(time.Second))
		}
	}
}
