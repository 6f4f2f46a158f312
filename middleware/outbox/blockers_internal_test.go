package outbox

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// vagueTarget does not say why it fails. The first letter of an event is its topic. An event with "!" is always
// rejected, and an event with "*" has another publisher, which works.
type vagueTarget struct {
	up    func(v *vagueTarget, event string) bool
	began time.Time
	sent  []string
}

func (v *vagueTarget) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	same := func(msg *message.Message) bool { return !strings.Contains(msg.UUID, "*") }
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		held := i > 0 && errs[i-1] != nil
		if held || strings.Contains(msg.UUID, "!") || same(msg) && !v.up(v, msg.UUID) {
			errs[i] = letter.HoldsTopicError{Err: &port.UnclassifiedError{Err: errors.New("no"), SamePublisher: same}}
		} else {
			v.sent = append(v.sent, msg.UUID)
		}
	}

	return errs
}

// relayFor sends the events as a relay does, and returns those that it would set aside.
func (v *vagueTarget) relayFor(ctx context.Context, d time.Duration, log *testkit.Log, events []string) (aside []string) {
	bs := make(blockers)
	for ticks := time.Tick(failLimit); time.Since(v.began) < d; <-ticks {
		p := pageResult{target: v, logger: log.Logger()}
		for id, event := range events {
			if !slices.Contains(v.sent, event) && !slices.Contains(aside, event) {
				p.rows = append(p.rows, &row{id: int64(id)})
				p.topics = append(p.topics, event[:1])
				p.msgs = append(p.msgs, message.NewMessage(event, nil))
			}
		}
		p.errs = port.PublishPage(ctx, v, p.topics, p.msgs)
		bs.examine(ctx, p)

		for i, err := range p.errs {
			if inbox.ClassOf(err) == driver.Permanent {
				aside = append(aside, p.msgs[i].UUID)
			}
		}
	}

	return aside
}

func TestTrialsTellARejectedEventFromAnOutage(t *testing.T) {
	always := func(*vagueTarget, string) bool { return true }
	afterAnHour := func(v *vagueTarget, _ string) bool { return time.Since(v.began) > time.Hour }

	for name, c := range map[string]struct {
		up                  func(v *vagueTarget, event string) bool
		events, sent, aside string
		warnings            int
	}{
		"one rejection":         {always, "a1! a2 a3 a4", "a2 a3 a4", "a1!", 2},
		"rejections in a row":   {always, "a1! a2! a3! a4 a5 a6", "a4 a5 a6", "a1! a2! a3!", 2},
		"interleaved topics":    {always, "a1! b1! a2 b2 a3 b3", "a2 b2 a3 b3", "a1! b1!", 4},
		"an outage":             {afterAnHour, "a1 a2 a3 a4", "a1 a2 a3 a4", "", 0},
		"one of two publishers": {afterAnHour, "a1 a2* a3* a4", "a1 a2* a3* a4", "", 0},
		"outage and rejection":  {afterAnHour, "a1! a2 a3 a4", "a2 a3 a4", "a1!", 2},
		"a short failure of one event": {
			func(v *vagueTarget, e string) bool { return e != "a1" || time.Since(v.began) > 4*time.Minute },
			"a1 a2 a3", "a1 a2 a3", "", 0,
		},
		"an outage that ends in a trial": {
			func(v *vagueTarget, e string) bool { return e == "a2" || len(v.sent) > 0 },
			"a1 a2 a3", "a2 a1 a3", "", 2,
		},
		"a broker that is back for one event": {
			func(v *vagueTarget, e string) bool { return e == "a2" || afterAnHour(v, e) },
			"a1 a2 a3", "a2 a1 a3", "", 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := new(testkit.Log)
				v := &vagueTarget{up: c.up, began: time.Now()}
				aside := v.relayFor(t.Context(), 70*time.Minute, log, strings.Fields(c.events))

				if strings.Join(v.sent, " ") != c.sent || strings.Join(aside, " ") != c.aside {
					t.Errorf("sent %v and set aside %v, want [%s] and [%s]", v.sent, aside, c.sent, c.aside)
				}
				if log.Count("outbox: ") != c.warnings {
					t.Errorf("want %d warnings:\n%s", c.warnings, log)
				}
			})
		})
	}
}
