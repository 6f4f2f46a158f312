package health

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func onKafkaWithDepth(waiting int) Health {
	status := dlq.Status{Queue: "/kafka/q", Inbox: "shop", Consumer: "q", State: dlq.Runs, Broker: &dlq.Depth{Waiting: waiting}}
	return Health{Queues: []queues.Queue{{Status: status, Delay: queues.Delay{Known: true}}}}
}

func TestStoredMessagesCountOnceAndSetTheDelay(t *testing.T) {
	for _, c := range []struct {
		embedded bool
		depth    int
		retries  int64
		age      time.Duration
		problem  string
	}{
		{false, 0, 1, time.Minute, ""},
		{true, 1, 1, time.Hour, "retries hold up 39"},
		{false, 0, 0, time.Hour, "catch up on 39"},
	} {
		h := onKafkaWithDepth(c.depth)
		h.embedded = c.embedded
		rows := queued.Summary{Broker: "kafka", Queue: "q", Ready: 1, Behind: 39, Blocked: c.age}
		h.tableQueues = []tableQueue{{Summary: rows, database: "shop"}}
		q := &h.Queues[0]
		q.Retries.Count = c.retries

		var problems problem.List
		h.addStored(q, h.tableQueues[0])
		h.judgeStored()
		h.keepsUp(&problems)

		if n, complete := q.Waiting(); n != 40 || !complete || q.Delay.Value != c.age {
			t.Errorf("%+v: %d wait, with %+v", c, n, q.Delay)
		}
		if want := min(1, len(c.problem)); len(problems) != want {
			t.Errorf("%+v: the problems are %v", c, problems)
		}
		testkit.Says(t, fmt.Sprint(problems), c.problem)
	}
}

func TestAnUnreadTableIsNoEmptyQueue(t *testing.T) {
	h := onKafkaWithDepth(0)
	h.Unknown = []system.Unknown{{Kind: system.PartOutbox, Name: "shop"}}
	h.judgeStored()

	if _, complete := h.Queues[0].Waiting(); complete || h.Queues[0].Delay.Known {
		t.Errorf("the queue is %+v", h.Queues[0])
	}
}

func TestOnlyALargeTableIsScannedLessOften(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for rows, want := range map[int64]int{largeTable - 1: 6, largeTable: 2} {
			var memory Memory
			scans := 0
			for range 6 {
				found, err := memory.retriesOf("shop", func() (retryReading, error) {
					scans++
					return retryReading{at: time.Now(), tables: []tableQueue{{Summary: queued.Summary{Rows: rows}}}}, nil
				})
				if err != nil || found.tables[0].Rows != rows {
					t.Fatalf("read %+v, %v", found, err)
				}
				<-time.After(slowEvery / 3)
			}

			if scans != want {
				t.Errorf("%d rows were scanned %d times, want %d", rows, scans, want)
			}
		}
	})
}
