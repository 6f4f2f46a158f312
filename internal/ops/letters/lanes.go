package letters

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// groupSample is how many letters of a queue the plan of a redrive searches for a lane.
const groupSample = 500

// Order says whether the later messages of a letter's lane wait for it, or may have passed it. It is empty unless the
// letter has a lane, and holds it or can still be sent. The letter needs its Message.
func Order(ctx context.Context, s *system.System, l *dlq.Letter) string {
	lane := wire.LaneOf(l.Message.Headers)
	if lane == "" || l.State == dlq.Resolved {
		return ""
	}

	held := l.State != dlq.Discarded && isHeld(ctx, s, l, lane)
	switch {
	case held && l.State == dlq.Sent:
		return fmt.Sprintf("later messages of %q wait until its redrive has run, which may wait for a retry: "+
			"look for this lane among the retries", lane)
	case held:
		return fmt.Sprintf("later messages of %q wait behind this letter, until you redrive it successfully or discard it", lane)
	case l.State == dlq.Sent:
		return ""
	}

	return fmt.Sprintf("later messages of %q may have passed this letter: check that it still applies", lane)
}

// isHeld is false after an error, so that the operator gets the more careful advice.
func isHeld(ctx context.Context, s *system.System, l *dlq.Letter, lane string) bool {
	held, _ := letter.HoldsOf(s.Letters).Has(ctx, lane, l.ID)
	return held
}

// warnLanes says what a redrive from the table cannot keep of its letters' lanes.
func warnLanes(ctx context.Context, s *system.System, p *Preflight, f dlq.Filter) error {
	for _, t := range p.Targets {
		transport := traits.Decode(s.VirtualHost(), t.status.Traits)
		if t.Letters == 0 || !transport.DatabaseQueues {
			continue
		}

		f.Queue = t.Queue
		found, err := hasLane(ctx, s, f, false)
		if err != nil {
			return err
		}
		if !found {
			continue
		}
		p.Warnings = append(p.Warnings, advice.Textf("in queue %q, later messages of their keys may have passed these "+
			"letters: check that they still apply", t.Queue))

		instances := t.status.Processes
		if t.Depth != nil {
			instances = t.Depth.Consumers
		}
		if instances > 1 && !transport.LockedLanes && !transport.Log { // the owner of a partition runs its redrives
			p.Warnings = append(p.Warnings, advice.Textf("queue %q has %d instances, so a letter can run beside a new "+
				"message of its group: if the handler relies on groups instead of row locks, redrive with one instance",
				t.Queue, instances))
		}
	}

	return nil
}

// OpensLanes tells an operator what a discard of these letters sets off. It is empty unless one of them holds its lane.
func OpensLanes(ctx context.Context, all []Choice, from []dlq.State) (string, error) {
	for _, one := range all {
		holds, err := hasLane(ctx, one.System, one.Within(from...), true)
		if err != nil {
			return "", err
		}
		if holds {
			return "The later messages of a discarded letter's lane run without it, and a reopen cannot restore their order", nil
		}
	}

	return "", nil
}

// hasLane reports whether a letter has a lane that waits for it, or with held false, a lane that does not.
func hasLane(ctx context.Context, s *system.System, f dlq.Filter, held bool) (bool, error) {
	if len(f.States) == 0 {
		f.States = []dlq.State{dlq.Waiting, dlq.Sending}
	}
	if f.Limit == 0 || f.Limit > groupSample {
		f.Limit = groupSample
	}

	var sample []*dlq.Letter
	for l, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return false, err
		}
		sample = append(sample, l)
	}

	lanes := make(map[*dlq.Letter]string)
	err := private.Of(s.Letters).ReadMessages(ctx, sample, func(l *dlq.Letter, m inbox.Message) {
		for _, name := range []string{wire.HeaderLane, wire.RecordKey, wire.JMSGroup} {
			if value, ok := m.Header(name); ok {
				lane, _ := letter.Text(value)
				lanes[l] = wire.Bounded(lane)
				return
			}
		}
	})
	if err != nil {
		return false, err
	}
	for l, lane := range lanes {
		if isHeld(ctx, s, l, lane) == held {
			return true, nil
		}
	}

	return false, nil
}
