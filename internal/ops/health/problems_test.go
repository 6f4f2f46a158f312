package health

import (
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAFailingConsumerIsBlamedOnItsCommonestRecentError(t *testing.T) {
	now := time.Now()
	errs := []history.Failure{
		{Text: "rare", Count: 1, Last: now},
		{Text: "common", Count: 40, Last: now.Add(-time.Second)},
		{Text: "over", Count: 900, Last: now.Add(-2 * RecentWindow)},
	}
	for waiting, want := range map[int64]string{0: "common", 1: "common", 41: "rare"} {
		q := runningQueue("stock")
		q.History = &history.Consumer{Errors: errs}
		q.LastError = &errs[0]
		q.Failing = &queues.Failing{Failed: 41, Of: 50}
		q.Retries = queues.Retries{Count: waiting, Errors: errs[:min(waiting, 1)]}

		testkit.Says(t, fmt.Sprint(Health{Queues: []queues.Queue{q}}.Problems()), "failed: "+want)
	}
}

func TestARefusedConsumerShowsTheRefusalWithoutTheBroker(t *testing.T) {
	refusal := history.Stall{Part: history.Broker, Text: "grant this user Read"}
	h := Health{
		Queues:    []queues.Queue{{Status: dlq.Status{Consumer: "stock", State: dlq.Absent}}},
		Instances: []queues.Instance{{Stalls: []history.Stall{refusal}}},
	}
	h.explainAbsence()

	testkit.Says(t, h.Queues[0].Why, refusal.Text)
	testkit.Says(t, h.Queues[0].HeldFront(), "waits for its consumer")
}

func TestOnlyAPlannedWaitIsNoAbsence(t *testing.T) {
	for planned, want := range map[bool]dlq.ConsumerState{true: "waiting", false: dlq.Absent} {
		q := runningQueue("stock")
		q.State = dlq.Absent
		q.Instances = []queues.Instance{{Stalls: []history.Stall{{Text: "another program reads", Planned: planned}}}}
		judge(&q, past{now: time.Now()}, history.Hour)

		problems := Health{Queues: []queues.Queue{q}}.Problems()
		if q.ShownState() != want || len(problems) != 1 {
			t.Errorf("it is %s, want %s, with the problems %v", q.ShownState(), want, problems)
		}
	}
}

func TestAnExitExplainsOnlyConsumersThatHaveNotRunSince(t *testing.T) {
	now := time.Now()
	r := history.Report{Instances: []history.Instance{
		{Service: "shop", Seen: now, Exit: &history.Stall{Text: "refused"}},
		{Service: "shop", Seen: now.Add(-time.Minute), Exit: &history.Stall{Text: "older"}},
		{Service: "shop", Seen: now.Add(time.Hour)},
	}}
	absent := func(service string, since time.Duration) queues.Queue {
		return queues.Queue{Service: service, Status: dlq.Status{State: dlq.Absent, Since: now.Add(since)}}
	}
	h := Health{Queues: []queues.Queue{absent("shop", -time.Hour), absent("shop", time.Hour), absent("mail", -time.Hour)}}
	h.explainExits("", r)

	testkit.Says(t, h.Queues[0].Why, "refused")
	if wrong := h.Queues[1].Why + h.Queues[2].Why; wrong != "" || len(h.Notices) > 0 {
		t.Errorf("other consumers have the cause %q, and the notices are %v", wrong, h.Notices)
	}
}

func TestAnErrorThatHasEndedDoesNotHideOneThatGoesOn(t *testing.T) {
	now := time.Now()
	ended := history.Failure{Text: "the bank is down", Count: 900, Last: now.Add(-4 * time.Minute)}
	for count, want := range map[int64]string{
		FailingMessages: "failed: no such item",
		1:               "failed: the bank is down (last seen at " + utc(ended.Last) + ")",
	} {
		errs := []history.Failure{{Text: "no such item", Count: count, Last: now}, ended}
		for _, retries := range []queues.Retries{{}, {Count: 900, Errors: errs[1:]}} {
			q := runningQueue("stock")
			q.History = &history.Consumer{Errors: errs}
			q.LastError = &errs[0]
			q.Failing = &queues.Failing{Failed: 900, Of: 1000}
			q.Retries = retries

			testkit.Says(t, fmt.Sprint(Health{At: now, Queues: []queues.Queue{q}}.Problems()), want)
		}
	}
}

func TestOnlyAConsumerThatTriesIsFailing(t *testing.T) {
	for state, want := range map[dlq.ConsumerState]string{
		dlq.Runs:             "1 consumer failing",
		dlq.StoppedItself:    "1 consumer not running, 1 consumer failing",
		dlq.PausedByOperator: "1 consumer not running",
		dlq.Absent:           "1 consumer not running",
		dlq.Silent:           "1 consumer not running",
	} {
		q := runningQueue("stock")
		q.State = state
		q.Failing = &queues.Failing{Failed: 3, Of: 3}
		h := Health{Queues: []queues.Queue{q}}
		h.excuseStandstills()

		if got := h.Headline(); got != want {
			t.Errorf("%s: got %q, want %q", state, got, want)
		}
	}
}
