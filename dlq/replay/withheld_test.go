package replay_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// reporter is a service whose database stays intact.
type reporter struct {
	*node

	mu  sync.Mutex
	got []string
}

func (r *rig) report(topic service.Topic[string]) *reporter {
	return r.reportWith(topic, func(*node) {})
}

func (r *rig) reportWith(topic service.Topic[string], configure func(*node)) *reporter {
	report := &reporter{node: r.node("report")}
	configure(report.node)
	report.handle = func(app *service.App) {
		service.Handle(app, topic, func(_ context.Context, body string) error {
			report.mu.Lock()
			defer report.mu.Unlock()
			report.got = append(report.got, body)
			return nil
		}, service.Options{})
	}
	r.others = append(r.others, report.node)
	report.start()

	return report
}

func (r *reporter) has(want ...string) {
	r.t.Helper()
	r.await(countClaims, len(want))
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.Sort(r.got); !slices.Equal(r.got, want) {
		r.t.Fatalf("the report has %q, want %q", r.got, want)
	}
}

// loseAll restores a backup of stock from before its first message, when it has sent so many.
func (r *rig) loseAll(sent int) {
	r.t.Helper()
	r.stock.await("SELECT count(*) FROM sekali_sent", sent)
	r.stock.stop()
	testkit.Exec(r.t, r.stock.db, "DELETE FROM processed_messages", "DELETE FROM sekali_sent")
}

// recoveryEnds fails unless the recovery of stock is finished or not, as wanted, and says the words.
func (r *rig) recoveryEnds(c replay.Recovery, finished bool, words ...string) {
	r.t.Helper()
	var log testkit.Log
	r.config.Logger, c.Restored = log.Logger(), []string{"stock"}
	c.Start = func(context.Context) error { r.stock.start(); return nil }
	if err := replay.Recover(r.t.Context(), r.config, c, note, r.services()...); (err == nil) != finished {
		r.t.Fatalf("error %v after:\n%s", err, log.String())
	}
	testkit.Says(r.t, log.String(), words...)
}

// recoveryTimesOut runs the recovery until it gives up at the step that says stuck. Wait also limits each
// earlier step, and the longest of them waits 3 s.
func (r *rig) recoveryTimesOut(stuck string, words ...string) {
	r.t.Helper()
	r.recoveryEnds(replay.Recovery{Wait: 10 * time.Second}, false, append(words, stuck)...)
}

var reserved = service.Topic[string]{Name: "reserved"}

func (r *rig) reservesWith(eventID func(order string) string) {
	topic := reserved
	topic.EventID = eventID
	r.setFail(func(ctx context.Context, order string) error { return topic.Publish(ctx, r.stock.App, order) })
}

func TestEventsThatAReleaseGivesOtherIDsWaitForADecision(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, driver := range []string{"sqlite", "postgres", "mysql"} {
		t.Run(driver, func(t *testing.T) {
			r := newRig(t, driver, uncounted)
			r.stock.config.Outbox.Owner = "stock"
			report := r.report(reserved)
			r.reservesWith(nil)
			lost := r.start().process(3)
			r.loseAll(3)
			queued := r.place(2)

			r.reservesWith(func(order string) string { return "reserved " + order })
			r.recoveryEnds(replay.Recovery{}, false, "withholds 5 repeated events", "as 3 of them", "--match-content reserved")
			live := r.place(1)
			report.has(slices.Concat(lost, live)...)

			r.recoveryEnds(replay.Recovery{MatchContent: []string{"reserved"}}, true, "3 repeated events discarded", "Recovered")
			report.has(slices.Concat(lost, queued, live)...)
		})
	}
}

func TestLostEventsInAQueueAreComparedWhenItHasDrained(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "sqlite", onRabbitMQ)
	report := r.report(reserved)
	report.stop()
	r.reservesWith(nil)
	lost := r.start().process(2)
	r.loseAll(2)

	r.reservesWith(func(order string) string { return "reserved " + order })
	r.recoveryTimesOut("has yet to drain its queue", "handles all messages")
	report.start()
	report.has(lost...)
	r.recoveryEnds(replay.Recovery{}, false, "withholds 2 repeated events")

	withheld, err := r.stock.Outbox().Aside(t.Context(), 0, 2)
	testkit.Must(t, err)
	testkit.Must(t, r.stock.Outbox().Retry(t.Context(), note, withheld[0].ID))
	testkit.Must(t, r.stock.Outbox().Discard(t.Context(), note, withheld[1].ID))
	r.recoveryEnds(replay.Recovery{Skip: []string{"lost"}}, true, "received 2 events that stock does not know of")
	report.has(slices.Sorted(slices.Values(append(lost, strings.Trim(string(withheld[0].Message.Payload), "\"\n"))))...)
}

func TestAnEventWhoseSequenceNumberHasMovedOnIsWithheld(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "sqlite", uncounted)
	report := r.report(reserved)
	r.reservesWith(func(string) string { return "1" })
	lost := r.start().process(1)
	r.loseAll(1)
	queued := r.place(1)

	r.reservesWith(func(order string) string { return map[string]string{queued[0]: "1", lost[0]: "2"}[order] })
	r.recoveryEnds(replay.Recovery{}, false, "withholds 1 repeated event")
	report.has(lost...)
}

func TestARecoveryIsNotFinishedBeforeTheLostTimersHaveFiredAgain(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, driver := range []string{"sqlite", "postgres", "mysql"} {
		t.Run(driver, func(t *testing.T) {
			r := newRig(t, driver, uncounted)
			report := r.report(reserved)
			r.setFail(func(ctx context.Context, order string) error {
				return reserved.PublishAt(ctx, r.stock.App, time.Now().Add(time.Hour), order, order)
			})
			old := r.start().process(1)
			r.loseAll(0)
			testkit.Exec(t, r.stock.db, "DELETE FROM sekali_outbox_later")
			testkit.Exec(t, r.orders.db, "UPDATE sekali_sent SET metadata = 'sekali_first_time=2026-01-01T00%3A00%3A00.000Z'")
			r.place(1) // its timer cannot have fired

			r.recoveryEnds(replay.Recovery{}, false, "timers that may have fired in the lost period")
			r.stock.shift("sekali_outbox_later.send_at", time.Hour, "name = '"+old[0]+"'")
			r.recoveryEnds(replay.Recovery{}, true, "Recovered", "Not seen: ", "Next: sekali status")
			report.has(old...)
		})
	}
}
