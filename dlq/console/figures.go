package console

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// figure is a sum of which parts can be unknown.
type figure struct {
	N            float64
	some, partly bool
}

func (f *figure) add(n float64, known bool) {
	f.N, f.some, f.partly = f.N+n, f.some || known || n > 0, f.partly || !known
}

// Unknown reports that no part was read, so that the figure must not be shown as 0.
func (f figure) Unknown() bool { return f.partly && !f.some }

// Partial reports that Value is a lower bound.
func (f figure) Partial() bool { return f.partly }

// Value returns the sum of the known parts.
func (f figure) Value() string { return rate(f.N) }

// longestDelay is the maximum of delays, of which some can be unknown.
type longestDelay struct {
	// Behind reports that the consumer of at least one queue exceeds its MaxDelay.
	Behind bool

	longest queues.Delay
	partly  bool
}

func (l *longestDelay) add(d queues.Delay) {
	if d.Known && d.Value >= l.longest.Value {
		l.longest = d
	}
	l.Behind, l.partly = l.Behind || d.Behind, l.partly || !d.Known || d.Partial
}

// Unknown reports that no delay is known.
func (l longestDelay) Unknown() bool { return !l.longest.Known }

// Partial reports that Value is a lower bound.
func (l longestDelay) Partial() bool { return l.partly }

// Value returns the longest known delay.
func (l longestDelay) Value() string { return l.longest.String() }

// figures of one queue, or the sums of several.
type figures struct {
	Processed, Duplicate, Failed       figure // per minute
	Backlog, Retrying, Dead, Instances figure
	Delay                              longestDelay
	// Graph is nil if no history is known. Unrecorded counts the queues that it lacks, in whole or in part.
	Graph      *graph
	Unrecorded int
	// Failing reports that the failures are a problem. A few are not.
	Failing bool
	// Endpoint reports that the figures count only requests, which have no backlog, delay, retries or dead letters.
	Endpoint bool
	// BacklogHidden reports that there is no backlog or delay to show, because Sekali cannot count the queues of their
	// broker, as in most Watermill applications.
	BacklogHidden bool
}

// tableFigures are the figures of one row in a table.
type tableFigures struct {
	figures

	// BacklogColumns reports that the table has the columns for backlog and delay.
	BacklogColumns bool
}

// InTable returns the figures for the template of a row.
func (f *figures) InTable(backlogColumns bool) tableFigures {
	return tableFigures{*f, backlogColumns}
}

// showsBacklog is false if nothing is known of a queue's backlog, and no URL of a broker would change that.
func showsBacklog(q queues.Queue) bool {
	if q.Name == queues.Nameless {
		return false
	}
	waiting, counted := q.Waiting()

	return counted || waiting > 0 || q.Delay.Known || queues.TraitsOf(q.Status).Scheme != ""
}

// withEndpoints adds the rates and instances of endpoints to the figures of queues.
func (s *snapshot) withEndpoints(statuses []queues.Queue, endpoints ...queues.Queue) figures {
	queued := s.figures(statuses...)
	if len(endpoints) == 0 {
		return queued
	}

	f, unit := s.figures(slices.Concat(statuses, endpoints)...), "Messages and requests"
	f.Backlog, f.Delay, f.Retrying, f.Dead = queued.Backlog, queued.Delay, queued.Retrying, queued.Dead
	f.BacklogHidden = queued.BacklogHidden
	if len(statuses) == 0 {
		f.Endpoint, unit = true, "Requests"
	}
	if f.Graph != nil {
		f.Graph.Unit = unit
	}

	return f
}

func (s *snapshot) figures(statuses ...queues.Queue) (f figures) {
	lettersRead := !slices.ContainsFunc(s.Unknown, func(u system.Unknown) bool {
		return u.Kind == system.LettersTable || u.Kind == system.OwnLetters
	})
	f.Dead.N = float64(health.Health{Queues: statuses}.Dead())
	f.BacklogHidden = len(statuses) > 0 && !slices.ContainsFunc(statuses, showsBacklog)

	var histories [][]history.Bucket
	complete := false
	instances, asked := make(map[[3]string]bool), make(map[string]bool)
	for _, q := range statuses {
		recorded := q.History != nil && !slices.ContainsFunc(q.Instances, func(in queues.Instance) bool { return in.Unrecorded })
		if q.Consumer != "" || len(statuses) == 1 {
			f.Processed.add(q.Rate.Processed, recorded)
			f.Duplicate.add(q.Rate.Duplicate, recorded)
			f.Failed.add(q.Rate.Failed, recorded)
			f.Instances.add(0, q.Consumer != "")
			if !q.Retired() {
				f.Delay.add(q.Delay)
			}
			if !recorded {
				f.Unrecorded++
			}
		}
		f.Failing = f.Failing || q.Failing != nil
		if q.History != nil {
			histories, complete = append(histories, q.History.Buckets), complete || recorded
		}
		for _, in := range q.Instances {
			instances[[3]string{in.Database, in.Service, in.Process}] = true
		}

		f.Dead.add(0, lettersRead)
		f.Dead.add(0, lettersRead && (q.Broker != nil || q.LacksOnlyBacklog() || q.Name == queues.Nameless))
		if q.Queue != "" && asked[q.Queue] || q.Name == queues.Nameless && len(statuses) > 1 { // consumers can share a queue
			continue
		}
		asked[q.Queue] = true
		f.Retrying.add(float64(q.Retries.Count), q.Retries.Known)
		waiting, counted := q.Waiting()
		f.Backlog.add(float64(waiting), counted)
		f.Backlog.partly = f.Backlog.partly || q.Unacked().Partial
	}

	f.Instances.N, f.Dead.some = float64(len(instances)), f.Dead.some || f.Dead.N > 0
	if histories != nil {
		f.Graph = newGraph(s.Span, s.At, complete, histories...)
	}

	return f
}

// mayHideQueues is true of every part that is not known to have none.
func mayHideQueues(u system.Unknown) bool {
	others := []system.Part{
		system.TheBroker, system.PartOutbox, system.PartCalls, system.PartOrdering, system.TheComparison,
	}

	return !slices.Contains(others, u.Kind)
}

// incomplete marks all sums: whole queues may be missing from them.
func (f *figures) incomplete() {
	for _, sum := range []*figure{&f.Processed, &f.Duplicate, &f.Failed, &f.Backlog, &f.Retrying, &f.Dead, &f.Instances} {
		sum.partly = true
	}
	f.Delay.partly = true
}
