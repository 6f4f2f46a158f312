package console

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/operate/health"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/operate/system"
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

// String never shows 0 for what was not read.
func (f figure) String() string {
	switch {
	case !f.partly:
		return rate(f.N)
	case !f.some:
		return "?"
	default:
		return rate(f.N) + "+?"
	}
}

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
	l.Behind, l.partly = l.Behind || d.Behind, l.partly || !d.Known
}

// String marks what was not read, as a figure does.
func (l longestDelay) String() string {
	if l.partly && l.longest.Known {
		return l.longest.String() + "+?"
	}

	return l.longest.String()
}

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
}

// withEndpoints adds the rates and instances of endpoints to the figures of queues.
func (s *snapshot) withEndpoints(statuses []queues.Queue, endpoints ...queues.Queue) figures {
	queued := s.figures(statuses...)
	if len(endpoints) == 0 {
		return queued
	}

	f, unit := s.figures(slices.Concat(statuses, endpoints)...), "Messages and requests"
	f.Backlog, f.Delay, f.Retrying, f.Dead = queued.Backlog, queued.Delay, queued.Retrying, queued.Dead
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
