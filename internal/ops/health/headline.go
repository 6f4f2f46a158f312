package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Caveat is a fact that is not known, with the fix. It is no Problem, but a system that has one is not called healthy.
type Caveat struct {
	Database string      `json:"inbox,omitempty"`
	Text     advice.Text `json:"not_known"`
}

func (h *Health) caveatf(database, format string, args ...any) {
	h.Caveats = append(h.Caveats, Caveat{database, advice.Textf(format, args...)})
}

// Notice is a risk that an instance has found in its service, with the fix.
type Notice struct {
	Database string `json:"inbox,omitempty"`
	Service  string `json:"service"`
	Consumer string `json:"consumer,omitempty"`
	Text     string `json:"notice"`
}

// Advice names the subject, and says what its service has reported.
func (n Notice) Advice() advice.Text {
	return advice.Textf("%s: %s", cmp.Or(n.Consumer, n.Service), advice.Read(n.Text))
}

// addNotices leaves out a notice that another instance has reported in the same words.
func (h *Health) addNotices(database string, in history.Instance) {
	for _, found := range in.Notices {
		list := &h.Notices
		if found.Loses {
			list = &h.lossySettings
		}
		if n := (Notice{database, in.Service, found.Consumer, found.Text}); !slices.Contains(*list, n) {
			*list = append(*list, n)
		}
	}
}

// DistinctNotices returns the Notices for people. Consumers with the same notice share one, whose Consumer lists them.
func (h Health) DistinctNotices() (distinct []Notice) {
	for _, n := range h.Notices {
		i := slices.IndexFunc(distinct, func(known Notice) bool {
			bothOfConsumers := known.Consumer != "" && n.Consumer != ""
			return bothOfConsumers && known.Database == n.Database && known.Service == n.Service && known.Text == n.Text
		})
		if i < 0 {
			distinct = append(distinct, n)
		} else {
			distinct[i].Consumer += ", " + n.Consumer
		}
	}

	return distinct
}

// Healthy reports that there are no Problems, and that everything was read that Sekali can read.
func (h Health) Healthy() bool {
	unread := slices.ContainsFunc(h.Unasked(), func(q queues.Queue) bool { return !q.LacksOnlyBacklog() })
	return len(h.Problems())+len(h.Caveats) == 0 && !unread
}

// empty reports that no consumer is known and no relay runs, so that there is nothing to call healthy.
func (h Health) empty() bool {
	return len(h.Queues)+len(h.Retired) == 0 &&
		!slices.ContainsFunc(h.Endpoints, func(e queues.Queue) bool { return e.State != Unused }) &&
		!slices.ContainsFunc(h.Outboxes, func(o OutboxHealth) bool { return o.Relay != "" })
}

// Headline sums up in a few words. It claims nothing about what was not read.
func (h Health) Headline() string {
	var observing int
	for _, q := range h.Queues {
		if q.Observes && !q.Retired() {
			observing++
		}
	}

	text := h.verdict()
	if observing > 0 {
		text += fmt.Sprintf("; duplicates run in %s (observe mode)", advice.Plural(observing, "consumer"))
	}
	if notices := h.DistinctNotices(); len(notices) > 0 {
		text += "; " + advice.Plural(len(notices), "notice")
	}

	return text
}

func (h Health) verdict() string {
	all := h.Problems()
	switch {
	case len(all) > 0:
		return h.summary(all)
	case !h.Healthy(), len(h.Unasked()) > 0, slices.ContainsFunc(h.Queues, mayHoldMore):
		return "No known problems"
	case h.empty():
		return "No consumers yet, so no queue was checked"
	case h.embedded:
		return "This service is healthy"
	}

	return "Healthy"
}

func mayHoldMore(q queues.Queue) bool { return q.Unacked().Partial }

func (h Health) summary(all []problem.Problem) string {
	take := func(kinds ...problem.Kind) (n int) {
		n = len(all)
		all = slices.DeleteFunc(all, func(p problem.Problem) bool { return slices.Contains(kinds, p.Kind) })
		return n - len(all)
	}

	var parts []string
	for _, kind := range []problem.Kind{problem.KindAbsent, problem.KindFailing} {
		n := len(all)
		all = slices.DeleteFunc(all, func(p problem.Problem) bool { return p.Kind == kind && h.isOfEndpoint(p) })
		if n > len(all) {
			parts = append(parts, advice.Plural(n-len(all), "endpoint")+" "+string(kind))
		}
	}
	if n := take(problem.KindAbsent, problem.KindSilent, problem.KindPaused, problem.KindStopped); n > 0 {
		parts = append(parts, advice.Plural(n, "consumer")+" not running")
	}
	if n := take(problem.KindSilentInstance); n > 0 {
		parts = append(parts, advice.Plural(n, "instance")+" silent")
	}
	if n := take(problem.KindFailing); n > 0 {
		parts = append(parts, advice.Plural(n, "consumer")+" failing")
	}
	if n := take(problem.KindBehind); n > 0 {
		parts = append(parts, advice.Plural(n, "consumer")+" behind")
	}
	if take(problem.KindDeadLetters, problem.KindUnstorable) > 0 {
		parts = append(parts, advice.Plural(h.Dead(), "dead letter"))
	}

	switch {
	case len(parts) == 0:
		return advice.Plural(len(all), "problem")
	case len(all) > 0:
		parts = append(parts, advice.Plural(len(all), "other problem"))
	}

	return strings.Join(parts, ", ")
}

func (h Health) isOfEndpoint(p problem.Problem) bool {
	return slices.ContainsFunc(h.Endpoints, func(e queues.Queue) bool { return e.Inbox == p.Database && e.Consumer == p.Consumer })
}
