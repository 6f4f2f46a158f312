package health

import (
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/queues"
)

// suspicion is a state of a consumer that is normal for a moment, and a problem if it outlasts the next heartbeat.
type suspicion struct {
	inbox, consumer string
	of              suspected
}

type suspected int

const (
	// takesNothing: messages wait for a consumer that has been idle. They may have just come.
	takesNothing suspected = iota + 1
	// tooSlow: its recent rate is too low for its queue, and no instance says since when that has been full.
	tooSlow
	// unheard: it is connected to the broker, and sends no heartbeat. It may have just started.
	unheard
	// betweenTurns: no instance reads a queue with key lanes. A standby may be about to take over.
	betweenTurns
)

// firstLook is what a queue had when a suspicion began.
type firstLook struct {
	at      time.Time
	waiting int64
}

func suspect(q queues.Queue) suspected {
	switch {
	case q.BetweenTurns:
		return betweenTurns
	case q.Unheard:
		return unheard
	case q.Idle:
		return takesNothing
	case q.Delay.Exceeded() && !q.Backlog.Current:
		return tooSlow
	}

	return 0
}

// confirmSuspicions turns those that have lasted for UntouchedAfter into facts. The others set Undecided.
func (h *Health) confirmSuspicions(m *Memory) {
	if m == nil {
		m = new(Memory)
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	open := make(map[suspicion]firstLook)
	for i := range h.Queues {
		q := &h.Queues[i]
		s := suspicion{q.Inbox, q.Consumer, suspect(*q)}
		if s.of == 0 {
			continue
		}

		first, seen := m.suspicions[s]
		if !seen || h.At.Sub(m.looked) > RecentWindow { // or it may be another incident
			first = firstLook{h.At, q.Delay.Waiting}
		}
		open[s] = first
		h.confirm(q, s.of, first)
	}
	m.suspicions, m.looked, m.queues = open, h.At, len(h.Queues)
}

func (h *Health) confirm(q *queues.Queue, of suspected, first firstLook) {
	switch lasted := h.At.Sub(first.at); {
	case of == betweenTurns:
		if lasted < UntouchedAfter {
			h.Undecided = true
			q.State = dlq.Runs
			q.Why = ""
			q.Since = time.Time{}
		}
	case lasted < UntouchedAfter:
		justCome := q.Backlog.Current && q.Backlog.Waiting == 0
		if h.Undecided = true; of == takesNothing && !justCome {
			h.caveatf(q.Inbox, "whether the consumer of %s takes its messages: its next heartbeat will tell, so look "+
				"again in a few seconds", q.Label())
		}
	case of == unheard:
		q.State, q.Since = dlq.Silent, first.at
	case of == takesNothing:
		q.Untouched = true
	default:
		drained := float64(first.waiting-q.Delay.Waiting) / lasted.Minutes()
		q.Delay.Behind = drained*q.Delay.Limit.Minutes() < float64(q.Delay.Waiting)
	}
}
