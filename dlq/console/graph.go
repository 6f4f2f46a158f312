package console

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// graphHeight is that of the drawing. Each step is two units wide, and has its point in the middle.
const graphHeight = 200

// graph shows messages per minute. Its last step is not finished.
type graph struct {
	Span   history.Span
	Steps  []history.Bucket
	Series []series
	// From is the first step of which something is known, and To follows the last one.
	From, To int
	// Top of the scale.
	Top float64
	// Unit names what is counted, such as "Messages".
	Unit string
}

type series struct {
	Name, Class string
	Total       int64
	Peak        float64
	// Line and Area are SVG paths. They are empty if there is nothing to draw.
	Line, Area string

	of func(history.Counts) int64
}

// newGraph adds up histories. What precedes their first bucket is unknown, because nothing may have been recorded then.
// So is what follows the last one, unless they are complete: all processes record theirs.
func newGraph(span history.Span, now time.Time, complete bool, histories ...[]history.Bucket) *graph {
	step := span.Step()
	g := &graph{Span: span, Unit: "Messages", Steps: make([]history.Bucket, time.Duration(span)/step)}
	start := now.UTC().Truncate(step).Add(step - time.Duration(span))
	for i := range g.Steps {
		g.Steps[i].Start = start.Add(time.Duration(i) * step)
	}

	g.From = len(g.Steps)
	for _, buckets := range histories {
		for _, b := range buckets {
			if i, ok := g.stepAt(b.Start); ok {
				g.Steps[i].Add(b.Counts)
				g.From, g.To = min(g.From, i), max(g.To, i+1)
			}
		}
	}
	if complete || g.To == 0 {
		g.To = len(g.Steps)
	}

	g.Series = []series{
		{Name: "Processed", Class: "processed", of: func(c history.Counts) int64 { return c.Processed }},
		{Name: "Duplicate", Class: "duplicate", of: func(c history.Counts) int64 { return c.Duplicate }},
		{Name: "Failed", Class: "failed", of: func(c history.Counts) int64 { return c.Failed }},
	}
	for i := range g.Series {
		s := &g.Series[i]
		for _, b := range g.Steps {
			s.Total, s.Peak = s.Total+s.of(b.Counts), max(s.Peak, g.PerMinute(s.of(b.Counts)))
		}
		g.Top = max(g.Top, roundUp(s.Peak))
	}
	for i := range g.Series {
		g.draw(&g.Series[i])
	}

	return g
}

// stepAt returns the step of a time, unless that precedes the graph.
func (g *graph) stepAt(t time.Time) (step int, ok bool) {
	offset := t.Sub(g.Steps[0].Start)
	return min(int(offset/g.Span.Step()), g.Last()), offset >= 0 // clocks of databases differ
}

// roundUp returns the top of a scale whose half is a round number, too.
func roundUp(peak float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(max(peak, 1))))
	for _, times := range []float64{1, 1.2, 1.6, 2, 3, 4, 5, 6, 8} {
		if top := times * unit; top >= peak && (top == 1 || math.Mod(top, 2) == 0) {
			return top
		}
	}

	return 10 * unit
}

// draw leaves out the unfinished step unless it has outgrown the one before: a rise is certain by then, a drop is not.
func (g *graph) draw(s *series) {
	steps := g.Steps[g.From:g.To]
	if n := len(steps); n > 1 && g.To == len(g.Steps) && s.of(steps[n-1].Counts) <= s.of(steps[n-2].Counts) {
		steps = steps[:n-1]
	}
	if s.Total == 0 {
		return
	}

	height := func(b history.Bucket) int { return int(math.Ceil(g.PerMinute(s.of(b.Counts)) / g.Top * graphHeight)) }
	path := fmt.Appendf(nil, "M%d %dl1 0", 2*g.From, graphHeight-height(steps[0]))
	for i := 1; i < len(steps); i++ {
		path = strconv.AppendInt(append(path, " 2 "...), int64(height(steps[i-1])-height(steps[i])), 10)
	}
	s.Line = string(path) + "h1"
	s.Area = fmt.Sprintf("%sV%dH%dz", s.Line, graphHeight, 2*g.From)
}

// PerMinute returns the rate for the count of a step.
func (g *graph) PerMinute(n int64) float64 { return float64(n) / g.Span.Step().Minutes() }

// Half returns the middle of the scale.
func (g *graph) Half() float64 { return g.Top / 2 }

// Width is that of the drawing.
func (g *graph) Width() int { return 2 * len(g.Steps) }

// Last returns the unfinished step.
func (g *graph) Last() int { return len(g.Steps) - 1 }

// Known reports whether anything is known of a step.
func (g *graph) Known(step int) bool { return g.From <= step && step < g.To }

type stretch struct{ From, Steps int }

// Unknown returns the steps that are not Known.
func (g *graph) Unknown() []stretch {
	ends := []stretch{{0, g.From}, {g.To, len(g.Steps) - g.To}}
	return slices.DeleteFunc(ends, func(s stretch) bool { return s.Steps == 0 })
}

// X returns where a step begins.
func (g *graph) X(step int) string {
	return strconv.FormatFloat(100*float64(step)/float64(len(g.Steps)), 'f', 1, 64) + "%"
}

// Ticks returns the steps that are named on the time axis. None is so close to an end that its name is cut.
func (g *graph) Ticks() (steps []int) {
	margin := len(g.Steps) / 20
	for i := margin; i < len(g.Steps)-margin; i++ {
		if start := g.Steps[i].Start; start.Equal(start.Truncate(time.Duration(g.Span) / 6)) {
			steps = append(steps, i)
		}
	}

	return steps
}

// Period names the span.
func (g *graph) Period() string {
	if g.Span == history.Day {
		return "24 hours"
	}

	return "hour"
}

// Summary is the text alternative.
func (g *graph) Summary() string {
	if g.From == g.To {
		return "Nothing was recorded in the last " + g.Period() + "."
	}

	var text strings.Builder
	text.WriteString("Since " + g.Steps[g.From].Start.Format("15:04") + ".")
	for _, s := range g.Series {
		fmt.Fprintf(&text, " %s: %d", s.Name, s.Total)
		if s.Total > 0 {
			fmt.Fprintf(&text, ", at most %s a minute", rate(s.Peak))
		}
		text.WriteByte('.')
	}

	return text.String()
}

// rate returns a number of messages per minute. Only none is "0".
func rate(perMinute float64) string {
	switch {
	case perMinute >= 10 || perMinute == 0:
		return count(int64(math.Round(perMinute)))
	case perMinute < 0.1:
		return "<0.1"
	default:
		return strings.TrimSuffix(strconv.FormatFloat(perMinute, 'f', 1, 64), ".0")
	}
}
