package truth

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"
)

// interval has the values of a figure that are true. It is wider than one value only for estimates, and for a message
// that a handler has begun.
type interval struct{ least, most float64 }

func exactly(n float64) interval { return interval{n, n} }

func (i interval) admits(f figure) bool {
	return f.value <= i.most && (f.atLeast || f.value >= i.least)
}

// truth is the state of a system. The zero value is a healthy system.
type truth struct {
	// These concern the orders. The invoices never have a message that waits.
	backlog        interval
	retrying, dead float64

	unsent float64
	// state is the word for the orders' consumer, as a regular expression. It is empty if the consumer runs.
	state string
	// headline and problem are regular expressions. One of the problems must match, and none must match blameless.
	headline, problem, blameless string

	// concernsAll says that the problem concerns the invoices, too.
	concernsAll bool
	// concernsDatabase says that it concerns the service's database, so the invoices may have either colour.
	concernsDatabase bool
	// outage says that a server or the service is unavailable, so any figure may be unknown.
	outage     bool
	noInstance bool
	noDatabase bool
}

func (tr truth) healthy() bool { return tr.problem == "" }

// figuresOf returns the true figures of a queue.
func (s *system) figuresOf(q *queue, tr truth) map[string]interval {
	// A rate is taken over the last 55 s to 115 s, and is rounded.
	rate := func(n int64) interval {
		if time.Since(s.began) > time.Minute {
			return interval{0, 1.2 * float64(n)}
		}
		return interval{0.45 * float64(n), 1.2 * float64(n)}
	}

	want := map[string]interval{
		backlog: {}, delay: {}, retrying: {}, dead: {}, instances: exactly(1),
		processed: rate(q.processed.Load()), duplicate: rate(earlierDuplicates), failed: rate(q.failed.Load()),
	}
	if tr.noInstance {
		want[instances] = exactly(0)
	}
	if q == &s.orders {
		want[backlog] = tr.backlog
		want[retrying] = exactly(tr.retrying)
		want[dead] = exactly(tr.dead)
		if tr.backlog.most > 0 {
			want[delay] = interval{1, math.Inf(1)}
		}
	}

	return want
}

func (s *system) totalsOf(tr truth) map[string]interval {
	totals := s.figuresOf(&s.orders, tr)
	for name, i := range s.figuresOf(&s.invoices, tr) {
		if name != instances {
			totals[name] = interval{totals[name].least + i.least, totals[name].most + i.most}
		}
	}
	totals[unsent] = exactly(tr.unsent)

	return totals
}

// mustCount names the figures of a queue that an observer may show neither as unknown nor as a bound. Without this, an
// observer that knows nothing would pass.
func (s *system) mustCount(o observer, tr truth) []string {
	if tr.outage {
		return nil
	}

	names := []string{retrying, processed, duplicate, failed}
	if s.seesBroker(o) {
		names = append(names, dead)
	}
	if s.seesBroker(o) || o.medium == statusText { // status also shows an instance's count
		names = append(names, backlog)
	}

	return names
}

// seesBroker reports whether the observer can learn all that is in the broker. A Watermill application has no dead
// letter queues, and counts its backlog itself.
func (s *system) seesBroker(o observer) bool { return o.access != withoutURL || s.watermill }

// findings are the differences between a view and the truth.
type findings []string

func (f *findings) addf(format string, args ...any) { *f = append(*f, fmt.Sprintf(format, args...)) }

func (s *system) compare(o observer, v *view, tr truth) (wrong findings) {
	s.compareVerdict(&wrong, o, v, tr)
	compareFigures(&wrong, "the sum", v.totals, s.totalsOf(tr))

	for _, q := range s.queues() {
		r := v.rows[q.name]
		if r == nil {
			if !tr.noDatabase {
				wrong.addf("%s has no row", q.name)
			}
			continue
		}

		compareFigures(&wrong, q.name, r.figures, s.figuresOf(q, tr))
		for _, name := range s.mustCount(o, tr) {
			if f, known := r.figures[name]; !known || f.atLeast {
				wrong.addf("%s: %s is not counted", q.name, name)
			}
		}
		s.compareState(&wrong, o, q, r, tr)
	}
	if len(v.rows) > len(s.queues()) {
		wrong.addf("there are rows for %q", slices.Sorted(maps.Keys(v.rows)))
	}

	return wrong
}

func compareFigures(wrong *findings, of string, got figures, want map[string]interval) {
	for _, name := range slices.Sorted(maps.Keys(got)) {
		if !want[name].admits(got[name]) {
			wrong.addf("%s: %s is %+v, but the truth is %+v", of, name, got[name], want[name])
		}
	}
}

func (s *system) compareState(wrong *findings, o observer, q *queue, r *row, tr truth) {
	concerned := !tr.healthy() && (q == &s.orders || tr.concernsAll)
	if o.medium == consolePage {
		if concerned && r.green {
			wrong.addf("%s is green under a problem that concerns it", q.name)
		}
		if !concerned && !r.green && !tr.concernsDatabase {
			wrong.addf("%s is not green, but %q", q.name, r.state)
		}
	}

	hasState := o.medium == consolePage || o.medium == statusText
	if hasState && concerned && tr.state != "" && !matches(tr.state, r.state) {
		wrong.addf("%s is %q, but the truth is %q", q.name, r.state, tr.state)
	}
	if hasState && !concerned && !tr.concernsDatabase && r.state != "running" {
		wrong.addf("%s is %q, but it runs", q.name, r.state)
	}
}

func (s *system) compareVerdict(wrong *findings, o observer, v *view, tr truth) {
	hasHeadline := o.medium == consolePage || o.medium == statusText
	if tr.healthy() {
		// An observer that cannot see the dead letter queues says "No known problems". Only its exit status is green.
		isCLI := o.medium == statusText || o.medium == statusJSON
		if !v.green && (s.seesBroker(o) || isCLI) {
			wrong.addf("a healthy system is not green")
		}
		if len(v.problems) > 0 {
			wrong.addf("a healthy system has the problems %q", v.problems)
		}

		headline := "^(Healthy|This service is healthy)$"
		if !s.seesBroker(o) {
			headline = "^No known problems$"
		}
		if hasHeadline && !matches(headline, v.headline) {
			wrong.addf("the headline is %q, but the system is healthy", v.headline)
		}
		return
	}

	if v.green {
		wrong.addf("the system is green")
	}
	// Without its only database, status prints nothing but the error.
	printsOnlyError := tr.noDatabase && o.medium == statusText && v.headline == ""
	if hasHeadline && !printsOnlyError && !matches(tr.headline, v.headline) {
		wrong.addf("the headline is %q, and does not match %q", v.headline, tr.headline)
	}
	if !slices.ContainsFunc(v.problems, func(p string) bool { return matches(tr.problem, p) }) {
		wrong.addf("no problem matches %q", tr.problem)
	}
	for _, p := range v.problems {
		blamesInvoices := !tr.concernsAll && strings.Contains(p, s.invoices.name)
		if blamesInvoices || tr.blameless != "" && matches(tr.blameless, p) {
			wrong.addf("this problem is not true: %s", p)
		}
	}
}

func matches(pattern, text string) bool { return regexp.MustCompile(pattern).MatchString(text) }
