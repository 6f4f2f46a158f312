package health

import (
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A process does not record whom it replaces, so this file infers that from the times in the processes' rows.

const (
	// surgeLead is how long before the end of an instance a rolling deploy may have started its successor.
	surgeLead = 5 * time.Minute
	// startedTogether is how far apart the first heartbeats of peers can be, although they have started at once.
	startedTogether = 2 * time.Second
)

// replacedAmong takes the processes of one consumer. It returns the names of those that have been silent for longer than
// a limit, and have a successor. Each process succeeds at most one other, and may have died in turn.
func replacedAmong(processes []inbox.Process, limit time.Duration) map[string]bool {
	// The row of a process that has shut down no longer says when it started.
	unended := slices.DeleteFunc(slices.Clone(processes), func(p inbox.Process) bool { return p.Ended })
	successors := slices.Clone(unended)
	slices.SortFunc(successors, func(a, b inbox.Process) int { return a.Since.Compare(b.Since) })
	slices.SortFunc(unended, func(a, b inbox.Process) int { return a.Seen.Compare(b.Seen) })

	followsShutdown := successorsOfEnded(processes, unended)
	replaced := make(map[string]bool)
	isSuccessor := make(map[string]bool)
	isComplete := areAllBack(unended, limit)
	for _, p := range unended {
		if p.Silent <= limit {
			continue
		}

		// Among quick restarts, the rows do not show who has followed whom, so only the number of processes counts.
		followsKill := p.Since.After(unended[0].Seen)
		if isComplete && followsKill && p.Seen.Sub(p.Since) < time.Minute {
			replaced[p.Name] = true
			continue
		}

		// A process that has run beside p since p's first minute, or for most of p's life, is its peer and no successor.
		lead := min(surgeLead, max(0, p.Seen.Sub(p.Since)-time.Minute)/2)
		earliest := p.Seen.Add(-lead)
		if !isSuccessor[p.Name] { // in a crash loop, successors follow each other at once
			earliest = times.Later(earliest, p.Since.Add(startedTogether))
		}
		succeeds := func(s inbox.Process) bool {
			restartedPeer := followsShutdown[s.Name] && s.Since.Before(p.Seen.Add(history.Every))
			return s.Since.After(earliest) && !restartedPeer
		}
		if i := slices.IndexFunc(successors, succeeds); i >= 0 {
			replaced[p.Name] = true
			isSuccessor[successors[i].Name] = true
			successors = slices.Delete(successors, i, i+1)
		}
	}

	return replaced
}

// areAllBack reports whether as many processes run as have ever sent heartbeats at the same time.
func areAllBack(unended []inbox.Process, limit time.Duration) bool {
	running := 0
	peak := 0
	for _, p := range unended {
		if p.Silent <= limit {
			running++
		}

		together := 0
		for _, other := range unended {
			if !other.Since.After(p.Since) && !other.Seen.Before(p.Since) {
				together++
			}
		}
		peak = max(peak, together)
	}

	return running >= peak
}

// successorsOfEnded returns, for each process that has shut down, the name of the candidate that started closest to that time.
func successorsOfEnded(processes, candidates []inbox.Process) map[string]bool {
	taken := make(map[string]bool)
	for _, p := range processes {
		if !p.Ended {
			continue
		}

		closest, gap := "", surgeLead
		for _, c := range candidates {
			if own := c.Since.Sub(p.Since).Abs(); own < gap && !taken[c.Name] {
				closest = c.Name
				gap = own
			}
		}
		if closest != "" {
			taken[closest] = true
		}
	}

	return taken
}
