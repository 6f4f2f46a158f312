// Package status reports the state of each queue: its consumer, its depth at the broker, and the kinds of its letters.
package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/redriverow"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Broker is dlq.Broker.
type Broker interface {
	// VirtualHost of the queues.
	VirtualHost() string
	// Depth of one queue, with its dead letter queue and the retry queues of the default delays.
	Depth(ctx context.Context, queue string) (letter.Depth, error)
}

// ConsumerState answers an operator's first question: is anything stopped?
type ConsumerState string

// The states of a consumer.
const (
	Runs             ConsumerState = "running"
	PausedByOperator ConsumerState = "paused"
	StoppedItself    ConsumerState = "stopped"
	Absent           ConsumerState = "absent"
	Silent           ConsumerState = "silent"
	Retired          ConsumerState = "retired"
)

// Status of one queue.
type Status struct {
	// Queue in the registry of consumers, and Inbox of its consumer. Without a registered
	// consumer, Inbox is empty.
	Queue string `json:"queue"`
	Inbox string `json:"inbox,omitempty"`
	// BrokerName is that of the queue's broker, unless it is RabbitMQ. A broker without a name has "(unnamed)".
	BrokerName string `json:"broker_name,omitempty"`
	// Traits is an opaque text that describes the transport to the operators' tools. It may be empty.
	Traits   string        `json:"-"`
	Consumer string        `json:"consumer,omitempty"` // Consumer of the queue.
	State    ConsumerState `json:"state"`              // State of the consumer, Why it is in it, and Since when.
	Why      string        `json:"why,omitempty"`
	Since    time.Time     `json:"since,omitzero"`
	// MoveTo is set if the queue has no consumer because it has moved to another queue. Give it to Edit.Queue.
	MoveTo string `json:"move_to,omitempty"`
	// Processes of the consumer: those that were seen lately, and how many of them have stopped it.
	Processes int           `json:"processes"`
	Stopped   int           `json:"stopped"`
	Broker    *letter.Depth `json:"broker,omitempty"`    // Broker says what is in the queues. Nil if it was not asked.
	Uncounted string        `json:"uncounted,omitempty"` // Uncounted says why the broker cannot tell, if it was asked.
	Letters   int64         `json:"letters"`             // Letters in the table that need an operator: waiting, sending or parked.
	Parked    int64         `json:"parked,omitempty"`    // Parked are those among them that no redrive sends.
	// WaitingRun is the ID of a redrive of them that waits for an instance of their service, if there is one.
	WaitingRun string `json:"waiting_run,omitempty"`
	// DyingSince is the first failure among them, and LastDeath is when the last one died.
	DyingSince time.Time `json:"dying_since,omitzero"`
	LastDeath  time.Time `json:"last_death,omitzero"`
	Top        *Kind     `json:"top,omitempty"` // Top is the largest kind of them. Nil if there are none.
	Kinds      []Kind    `json:"-"`             // Kinds of them, the largest first.
}

// Dead returns how many dead letters there are, in the dead letter queue and in the table.
func (s *Status) Dead() int64 { return s.Letters + int64(s.Uncollected()) }

// Uncollected returns how many dead letters are in the dead letter queue.
func (s *Status) Uncollected() int {
	if s.Broker == nil {
		return 0
	}
	return s.Broker.Dead
}

// Read implements dlq.Letters.Status.
func Read(ctx context.Context, l *store.Table, b Broker) (all []Status, err error) {
	defer store.Explainf(&err, "read the status")
	consumers, err := l.Consumers(ctx)
	if err != nil {
		return nil, err
	}
	all, v, err := queuesOf(ctx, l, b, consumers)
	if err != nil {
		return nil, err
	}
	kinds, err := Kinds(ctx, l, query.Filter{States: needOperator})
	if err != nil {
		return nil, err
	}
	var waitingRuns map[string]string
	if len(kinds) > 0 {
		if waitingRuns, err = readWaitingRuns(ctx, l); err != nil {
			return nil, err
		}
	}
	for _, k := range kinds {
		queue := k.queueAmong(consumers)
		i := slices.IndexFunc(all, func(s Status) bool { return s.Queue == queue })
		if i < 0 {
			s, err := v.unregistered(ctx, queue)
			if err != nil {
				return nil, err
			}
			i, all = len(all), append(all, s)
		}
		s := &all[i]
		s.BrokerName = cmp.Or(s.BrokerName, k.Broker)
		s.Letters += k.Count
		s.WaitingRun = waitingRuns[k.Queue]
		s.Kinds = append(s.Kinds, k)
		if s.Top == nil {
			s.Top = &k // the largest comes first
		}
		if s.DyingSince.IsZero() || k.Since.Before(s.DyingSince) {
			s.DyingSince = k.Since
		}
		s.LastDeath = times.Later(s.LastDeath, k.Last)
	}
	parked, err := Kinds(ctx, l, query.Filter{States: []dead.State{dead.Parked}})
	if err != nil {
		return nil, err
	}
	for _, k := range parked {
		queue := k.queueAmong(consumers)
		if i := slices.IndexFunc(all, func(s Status) bool { return s.Queue == queue }); i >= 0 {
			all[i].Parked += k.Count
		}
	}
	if all, err = v.addUnregistered(ctx, all); err != nil {
		return nil, err
	}
	markLeftQueues(ctx, all, consumers)
	slices.SortStableFunc(all, func(x, y Status) int { return cmp.Compare(x.Queue, y.Queue) })
	return all, nil
}

// needOperator are the states of letters that need an operator.
var needOperator = []dead.State{dead.Waiting, dead.Sending, dead.Parked}

// Queues is Status without the letters in the table, which takes longer to read if there are many.
func Queues(ctx context.Context, l *store.Table, b Broker) (all []Status, err error) {
	consumers, err := l.Consumers(ctx)
	if err != nil {
		return nil, err
	}
	all, _, err = queuesOf(ctx, l, b, consumers)
	return all, err
}

func queuesOf(ctx context.Context, l *store.Table, b Broker, consumers []dead.Registered) (all []Status, v survey, err error) {
	if v, err = newSurvey(ctx, l, b, consumers); err != nil {
		return nil, v, err
	}

	processes := make(map[string][]inbox.Process) // of each inbox
	topologies := make(map[string]map[string]driver.Topology)
	retired := make(map[string]inboxlink.Retirements)
	for name, box := range l.Inboxes {
		if processes[name], err = box.Processes(ctx); err == nil {
			topologies[name], err = private.Of(box).Topologies(ctx)
		}
		if err == nil {
			retired[name], err = inboxlink.Retired(ctx, box)
		}
		if err != nil {
			return nil, v, fmt.Errorf("inbox %q: %w", name, err)
		}
	}

	for _, c := range consumers {
		if c.TakenOver != "" {
			v.takenOver[c.TakenOver] = append(v.takenOver[c.TakenOver], topologies[c.InboxName][c.Name].RetrySteps...)
		}
	}

	// Nothing waits for an HTTP endpoint that is absent.
	consumers = slices.DeleteFunc(slices.Clone(consumers), func(c dead.Registered) bool {
		return c.KeyRule == identity.RequestRule && !c.Paused()
	})
	all = slices.Grow(all, len(consumers))[:len(consumers)]

	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var asking sync.WaitGroup
	slots := make(chan struct{}, askAtOnce)
	for i, c := range consumers {
		s, t := &all[i], topologies[c.InboxName][c.Name]
		*s = Status{Queue: c.Queue, Inbox: c.InboxName, Consumer: c.Name}
		nameless := t.Broker == port.Unnamed || traits.Recorded(t).VirtualHosts
		if nameless || wire.ParseQueueID(c.Queue).Host == t.Broker { // or it has moved since
			s.BrokerName = t.Broker
			s.Traits = t.Traits
		}
		if retired[c.InboxName].Has(c.Name) {
			s.State = Retired
			s.Since = retired[c.InboxName][c.Name]
			s.Why = "its handler was removed"
			if traits.Decode(s.BrokerName, s.Traits).Log { // nothing piles up for it in a topic
				continue
			}
		}

		slots <- struct{}{}
		asking.Go(func() {
			defer func() { <-slots }()
			if err := v.ask(ctx, s, t); err != nil {
				fail(err)
			}
			if s.State != Retired {
				s.judge(c.Consumer, processes[c.InboxName], t.Selector != "")
				s.allowForResume(ctx, l.Inboxes[c.InboxName], processes[c.InboxName])
			}
		})
	}
	asking.Wait()

	if err := context.Cause(ctx); err != nil {
		return nil, v, err
	}
	return all, v, nil
}

// askAtOnce is how many queues are counted concurrently. Each takes several round trips.
const askAtOnce = 16

// absenceFix also covers a service that the broker refuses, which looks the same from here.
const absenceFix = "if its service runs or fails to start, its log has the cause, such as a missing permission; " +
	"otherwise start its service"

// judge finds out whether the consumer runs. The connections to a shared queue may belong to its other readers.
func (s *Status) judge(c inbox.Consumer, all []inbox.Process, shared bool) {
	var last inbox.Process // that handled its messages
	for _, p := range all {
		if p.Consumer != c.Name {
			continue
		}
		if p.Ended {
			p.Seen = p.Since
		}
		if p.Seen.After(last.Seen) {
			last = p
		}
		if !history.Running(p) {
			continue
		}
		s.Processes++
		if p.Stopped != "" {
			s.Stopped++
			if s.Since.IsZero() || p.Since.Before(s.Since) {
				s.Since, s.Why = p.Since, p.Stopped
			}
		}
	}
	switch {
	case c.Paused():
		s.State, s.Since, s.Why = PausedByOperator, c.PausedSince, "by "+c.PausedBy+": "+c.PausedWhy
	case s.Stopped > 0:
		s.State = StoppedItself
	case s.Broker != nil && s.Broker.Missing:
		s.State, s.Why = Absent, "its queue does not exist"
	case s.Broker != nil && s.Broker.Consumers == 0:
		s.State, s.Since, s.Why = Absent, last.Seen, "no process is connected to the queue: "+absenceFix
	case s.Processes == 0 && !last.Ended && !last.Seen.IsZero():
		s.State, s.Since, s.Why = Silent, last.Seen, "its processes ended, or cannot reach the database: see its "+
			"service's log"
	case s.Processes == 0 && (s.Broker == nil || shared):
		s.State, s.Since, s.Why = Absent, last.Seen, "no process reports that it reads the queue: "+absenceFix
	default:
		s.State = Runs
	}
}

// resumeTakes is how long a resumed consumer may need to subscribe again.
const resumeTakes = 10 * time.Second

// allowForResume lets a consumer count as running if it has left its queue during a pause that has just ended.
func (s *Status) allowForResume(ctx context.Context, box *inbox.Inbox, processes []inbox.Process) {
	onlyUnsubscribed := s.State == Absent && s.Processes > 0 && s.Broker != nil && !s.Broker.Missing
	if !onlyUnsubscribed {
		return
	}

	now := processes[0].Seen.Add(processes[0].Silent) // by the database's clock
	actions, _ := private.Of(box).Actions(ctx, 0)     // a service's role need not read them
	for _, a := range actions {
		if a.Action == audit.ActionResume && a.Consumer == s.Consumer && now.Sub(a.At) < resumeTakes {
			s.State = Runs
			s.Since = time.Time{}
			s.Why = ""
		}
	}
}

// readWaitingRuns returns the IDs of the runs that wait for an instance, by queue.
func readWaitingRuns(ctx context.Context, l *store.Table) (map[string]string, error) {
	runs := make(map[string]string)
	err := l.Read(ctx, func(q *store.Tx) {
		q.Each(func(scan func(...any)) {
			var queue, id string
			scan(&queue, &id)
			runs[queue] = id
		}, "SELECT queue, run_id FROM sekali_run_leases WHERE until <= now() AND "+redriverow.IsDelegated)
	})

	return runs, err
}
