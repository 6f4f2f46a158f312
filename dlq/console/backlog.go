package console

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/queues"
)

// backlogGraph shows waiting messages. It has bars, because a line would claim zero where no instance has counted.
type backlogGraph struct {
	Axes *graph
	// Waiting has the highest count of each step. The last step has the present count, if that is known.
	Waiting []int64
}

// backlogGraph adds up the queues. It returns nil if none of them was counted.
func (s *snapshot) backlogGraph(statuses []queues.Queue) *backlogGraph {
	axes := newGraph(s.Span, s.At, true)

	byQueue := make(map[string][]int64) // consumers can share a queue
	for _, q := range statuses {
		waiting, complete := q.Waiting()
		if !complete && waiting == 0 && !q.Backlog.Current && len(q.Backlog.Points) == 0 {
			continue
		}
		name := cmp.Or(q.Queue, q.Label())
		if byQueue[name] == nil {
			byQueue[name] = make([]int64, len(axes.Steps))
		}

		counts := byQueue[name]
		for _, p := range q.Backlog.Points {
			if i, ok := axes.stepAt(p.Start); ok {
				counts[i] = max(counts[i], p.Waiting)
			}
		}
		if complete || waiting > counts[axes.Last()] {
			counts[axes.Last()] = waiting
		}
	}
	if len(byQueue) == 0 {
		return nil
	}

	g := &backlogGraph{axes, make([]int64, len(axes.Steps))}
	for _, counts := range byQueue {
		for i, n := range counts {
			g.Waiting[i] += n
		}
	}
	axes.From, axes.Top = 0, roundUp(float64(max(g.Peak(), 2))) // there is no half message

	return g
}

// Peak returns the highest count.
func (g *backlogGraph) Peak() int64 { return slices.Max(g.Waiting) }

// Bars returns an SVG path.
func (g *backlogGraph) Bars() string {
	var path strings.Builder
	for i, n := range g.Waiting {
		if n > 0 {
			height := math.Ceil(float64(n) / g.Axes.Top * graphHeight)
			fmt.Fprintf(&path, "M%d.2 %dv-%.0fh1.6V%[2]dz", 2*i, graphHeight, height)
		}
	}

	return path.String()
}
