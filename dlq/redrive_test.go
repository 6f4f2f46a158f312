package dlq_test

import (
	"fmt"
	"maps"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// fill collects n new letters and returns their ids.
func (r *rig) fill(n int) (ids []int64) {
	r.Helper()
	for i := range n {
		r.must(r.collect(r.died(fmt.Sprintf("key-%d", i), "x")))
	}
	for l, err := range r.letters.Each(r.Context(), dlq.Filter{}, dlq.OldestFirst) {
		r.must(err)
		ids = append(ids, l.ID)
	}
	return ids
}

func TestARedrivenMessageIsTheOneThatDied(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	at := time.Date(2026, 7, 1, 10, 0, 0, 0, time.UTC)
	l := r.store(delivered(queue+".dlq", &inbound.AMQP{
		Exchange: "ex", RoutingKey: "rk", Body: []byte{0, 1, 2},
		Properties: inbound.Properties{MessageID: "m1", CorrelationID: "c", UserID: "alice", Expiration: "60000", Timestamp: at, Priority: 4, Type: "t"},
		Headers: map[string]any{
			"event_id": int64(7), "list": []any{int32(1), nil}, "dec": inbound.Decimal{Scale: 1, Value: 5}, "x-own": "kept", "nil": nil,
			"CC": []any{"copies"}, "BCC": []any{"blind"}, "x-death": []any{map[string]any{"queue": queue, "reason": "rejected", "count": int64(1), "time": at}},
			"x-first-death-queue": "elsewhere", "x-delivery-count": int64(3), "reason_poisoned": "old",
			wire.HeaderReason: "no stock", wire.HeaderQueue: queue, wire.HeaderConsumer: queue, wire.HeaderLetterKey: "7", wire.HeaderAttempt: "10",
			wire.HeaderClaimedAt: r.clock().Format(time.RFC3339Nano), wire.HeaderFirstFailure: "2026-07-01T10:00:00Z", wire.HeaderWaits: "2",
			wire.HeaderFingerprint: "01ff", wire.HeaderHistory: "2026-06-01T10:00:00Z failed \"orders\" 10\n", wire.HeaderExchange: "ex",
		},
	}))
	r.redrive(all())
	sent := r.pub.take()
	if len(sent) != 1 || string(sent[0].Payload) != "\x00\x01\x02" {
		t.Fatalf("%d sent", len(sent))
	}
	props, headers := toWire(sent[0])
	want := inbound.Properties{MessageID: "m1", CorrelationID: "c", Timestamp: at, Priority: 4, Type: "t"}
	if props != want {
		t.Errorf("properties %+v", props)
	}
	history, _ := headers[wire.HeaderHistory].(string)
	if strings.Count(history, "\n") != 3 || !strings.Contains(history, "2026-06-01T10:00:00Z") || !strings.Contains(history, "rejected") {
		t.Errorf("history %q", history)
	}
	delete(headers, wire.HeaderHistory)
	wantHeaders := map[string]any{
		"event_id": int64(7), "list": []any{int32(1), nil}, "dec": inbound.Decimal{Scale: 1, Value: 5}, "x-own": "kept", "nil": nil,
		wire.HeaderUserID: "alice", wire.HeaderExpiration: "60000", wire.HeaderRedrive: strconv.FormatInt(l.ID, 10),
	}
	if !reflect.DeepEqual(headers, wantHeaders) {
		t.Errorf("headers\n got %v\nwant %v", headers, wantHeaders)
	}
}

func TestADryRunChangesNothingAndCountsAsTheRunDoes(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		ids := r.fill(7)
		r.process("key-1", "x")
		r.process("key-2", "y")
		r.store(r.died("", "x"))
		c := all()
		before := r.states()
		plan, err := r.letters.Plan(r.Context(), c)
		r.must(err)
		if got := r.states(); !maps.Equal(got, before) || len(r.pub.take()) != 0 || r.history(ids[0]) != "collected" {
			r.Errorf("the dry run changed %v to %v", before, got)
		}
		if runs, err := r.letters.Runs(r.Context(), 0); err != nil || len(runs) != 0 {
			r.Errorf("%v, %v", runs, err)
		}
		run := r.redrive(c)
		if !reflect.DeepEqual(plan.Counts, run.Counts) || plan.Sent != 5 || plan.Queues[queue] != 5 {
			r.Errorf("plan %+v\n run %+v", plan.Counts, run.Counts)
		}
	})
}
