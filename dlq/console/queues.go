package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

const (
	// shownQueues is how many queues a system can have before those without a problem share one row for each service.
	shownQueues = 30
	// shownGraphs limits the rows with a graph, which is most of their bytes.
	shownGraphs = 60
	// shownProblems are not folded away.
	shownProblems = 8
)

// urgency orders the rows and the services.
type urgency int

const (
	down urgency = iota
	unwell
	paused
	otherProblem
	retrying
	calm
)

func urgencyOf(p problem.Problem) urgency {
	switch {
	case p.Area != problem.InConsumer:
		return otherProblem
	case p.Kind == problem.KindPaused:
		return paused
	case p.Kind == problem.KindAbsent, p.Kind == problem.KindSilent, p.Kind == problem.KindStopped:
		return down
	default:
		return unwell
	}
}

// overviewPage shows the system, one service, or one queue or endpoint.
type overviewPage struct {
	*snapshot

	Sum              figures
	Backlog          *backlogGraph
	Timers           *figure // nil if none is known
	Scope            scope
	Problems, Folded []problem.Problem
	Services         []serviceRows
	Kinds            []system.Kind
	MoreKinds        int
}

type serviceRows struct {
	health.Service

	Rows []queueRow
	// Rest sums up the Folded queues, which have no row.
	Rest   figures
	Folded int

	urgency urgency
}

type queueRow struct {
	queues.Queue

	Sum figures
	// Badge is its state or its worst problem, and Tone the class of its colour.
	Badge, Tone string

	urgency urgency
}

// rowOnPage is for a template that needs both.
type rowOnPage struct {
	Page view
	Row  *queueRow
}

// On returns the row with its page.
func (q *queueRow) On(page view) rowOnPage { return rowOnPage{page, q} }

// ErrorShown reports that the last error is that of the retrying messages.
func (q *queueRow) ErrorShown() bool {
	return q.LastError != nil && q.Retries.Count > 0 && len(q.Retries.Errors) > 0 && q.Retries.Errors[0].Text == q.LastError.Text
}

// Standby names the instance that reads a queue with lanes.
func (q *queueRow) Standby() advice.Text { return health.Standby(q.Queue) }

// AfterFailures explains the count of its failed messages.
func (q *queueRow) AfterFailures() []advice.Text { return health.AfterFailures(q.Queue) }

// ItsConsumer names its consumer in a sentence.
func (q *queueRow) ItsConsumer() string { return health.ConsumerOf(q.Queue) }

// HasStoredRetries reports whether the list of retries has messages of the queue. It lacks RabbitMQ's retry queues.
func (q *queueRow) HasStoredRetries() bool {
	stored := q.Retries.Count + q.Retries.Pending + q.Retries.Behind
	if q.Broker != nil && !q.Broker.RetriesUnknown {
		stored -= int64(q.Broker.Retrying)
	}

	return stored > 0
}

// queues answers: is anything wrong, where, since when, and why?
func (h *Handler) queues(ctx context.Context, r *http.Request) (view, error) {
	e := extentOf(r.URL.Query())
	return overview(h.live.snapshots[e].read(ctx, h.system, h.memory, e, time.Now()), r.URL.Query()), nil
}

func overview(s *snapshot, query url.Values) view {
	p := overviewPage{snapshot: s, Scope: scopeOf(query)}
	problems := slices.DeleteFunc(s.Problems(), func(about problem.Problem) bool { return !p.Scope.concerns(about) })
	shown := min(len(problems), shownProblems)
	p.Problems, p.Folded = problems[:shown], problems[shown:]

	var statuses, endpoints []queues.Queue
	outside := func(q queues.Queue) bool { return !p.Scope.hasQueue(q) }
	for _, service := range s.Services() {
		service.Queues = slices.DeleteFunc(service.Queues, outside)
		service.Endpoints = slices.DeleteFunc(service.Endpoints, outside)
		if len(service.Queues)+len(service.Endpoints) > 0 || p.Scope.Covers(service.Name, service.Database) {
			p.Services = append(p.Services, s.rows(service, problems, p.Scope.All() && len(s.Queues) > shownQueues))
			statuses, endpoints = append(statuses, service.Queues...), append(endpoints, service.Endpoints...)
		}
	}
	slices.SortStableFunc(p.Services, func(x, y serviceRows) int { return cmp.Compare(x.urgency, y.urgency) })

	if p.Scope.All() {
		p.limitGraphs()
	}

	p.Sum, p.Backlog = s.withEndpoints(statuses, endpoints...), s.backlogGraph(statuses)
	if p.Scope.Queue == "" { // also those that only publish
		p.Sum.Instances.N = 0
		for _, service := range p.Services {
			p.Sum.Instances.add(float64(len(service.Instances)), true)
		}
	}
	if p.Scope.All() && slices.ContainsFunc(s.Unknown, mayHideQueues) {
		p.Sum.incomplete()
	}
	p.addKinds(statuses)
	p.addTimers()

	title := cmp.Or(p.Scope.Queue, p.Scope.Service, s.Headline()+" – Overview")

	return view{Name: "queues", Title: title, Data: p}
}

func (p *overviewPage) limitGraphs() {
	rows := 0
	for _, service := range p.Services {
		for i := range service.Rows {
			if rows++; rows > shownGraphs {
				service.Rows[i].Sum.Graph = nil
			}
		}
	}
}

// addTimers sums up the outboxes of the scope. A timer belongs to no queue.
func (p *overviewPage) addTimers() {
	var sum figure
	for _, o := range p.Outboxes {
		if !p.Scope.Covers(p.Scope.Service, o.Database) {
			continue
		}
		if o.Timers == nil {
			sum.add(0, false)
		} else {
			sum.add(float64(o.Timers.Count), !o.Timers.Partial)
		}
	}
	if p.Scope.All() && slices.ContainsFunc(p.Unknown, mayHideTimers) {
		sum.add(0, false)
	}

	if sum.N > 0 {
		p.Timers = &sum
	}
}

func mayHideTimers(u system.Unknown) bool { return u.Kind == system.PartOutbox || mayHideQueues(u) }

func (p *overviewPage) addKinds(queues []queues.Queue) {
	for _, q := range queues {
		for _, share := range q.Shares() {
			for _, kind := range share.Kinds {
				p.Kinds = append(p.Kinds, system.Kind{Kind: kind, In: share.In})
			}
		}
	}

	slices.SortStableFunc(p.Kinds, func(x, y system.Kind) int { return cmp.Compare(y.Count, x.Count) })
	p.MoreKinds = max(0, len(p.Kinds)-shownKinds)
	p.Kinds = p.Kinds[:len(p.Kinds)-p.MoreKinds]
}

// rows puts the queues and endpoints first that need an operator.
func (s *snapshot) rows(service health.Service, problems []problem.Problem, fold bool) serviceRows {
	all := serviceRows{Service: service, urgency: calm}
	for _, p := range problems {
		if p.Service == service.Name && p.Database == service.Database {
			all.urgency = min(all.urgency, urgencyOf(p))
		}
	}

	var rest []queues.Queue
	for _, q := range service.Queues {
		row := s.newRow(q, problems)
		if fold && row.urgency == calm && service.Name != "" && len(service.Queues) > 1 {
			rest = append(rest, q)
			continue
		}
		all.add(row, s.figures(q))
	}
	for _, e := range service.Endpoints {
		all.add(s.newRow(e, problems), s.withEndpoints(nil, e))
	}
	slices.SortStableFunc(all.Rows, func(x, y queueRow) int { return cmp.Compare(x.urgency, y.urgency) })
	all.Rest, all.Folded = s.figures(rest...), len(rest)

	return all
}

func (s *serviceRows) add(row queueRow, sum figures) {
	if row.State == dlq.Runs && len(row.Instances) == 0 { // it is connected, and its first heartbeat has yet to come
		sum.Instances = figure{}
		sum.Instances.add(0, false)
	}
	if row.Sum = sum; row.urgency >= retrying && sum.Unrecorded == 0 && row.State == dlq.Runs {
		row.Tone = "good"
	}
	s.Rows, s.urgency = append(s.Rows, row), min(s.urgency, row.urgency)
}

func (s *snapshot) newRow(q queues.Queue, problems []problem.Problem) queueRow {
	row := queueRow{Queue: q, Badge: string(q.KnownState()), Tone: "plain", urgency: calm}
	if q.Retries.Count > 0 {
		row.urgency = retrying
	}
	if q.Observes && q.KnownState() == dlq.Runs {
		row.Badge, row.urgency = "runs duplicates", retrying
	}

	for _, p := range problems {
		if !s.Concerns(p, q) {
			continue
		}

		// A problem of its whole service only takes the colour from a row, unless the service stands still.
		level := otherProblem
		ownsBadge := p.Area == problem.InConsumer && (health.Names(p, q) || p.Kind == problem.KindStalled && q.Stalled)
		if ownsBadge {
			level = urgencyOf(p)
		}
		if ownsBadge && level < row.urgency {
			row.Badge = string(p.Kind)
			row.Tone = string(p.Kind)
		}
		row.urgency = min(row.urgency, level)
	}
	if q.State == dlq.PausedByOperator && row.urgency < paused { // whatever else is wrong, it waits for a resume
		row.Badge = string(q.State)
		row.Tone = string(q.State)
	}
	if shown := q.ShownState(); shown != q.KnownState() {
		row.Badge = string(shown)
	}

	return row
}

// Tone is the class of the headline's colour.
func (p overviewPage) Tone() string {
	switch {
	case len(p.Problems) > 0:
		return "bad"
	case p.Healthy() && len(p.Services) > 0:
		return "good"
	default:
		return "plain"
	}
}
