package procedure

import (
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestMovesListsFormerTopicsOldestFirst(t *testing.T) {
	topics := []reconcile.KeptTopic{
		keptTopic("shop", "v3", noon), keptTopic("shop", "v2", minutes(-1)), keptTopic("shop", "v1", minutes(-2)),
	}
	for formerQueues, want := range map[string][]string{"": nil, "v3": nil, "v2": {"v2"}, "v2 v1": {"v1", "v2"}} {
		c := consumerOf("stock", "v3")
		c.FormerQueues = strings.Fields(formerQueues)

		var got []string
		for _, m := range findMoves([]*reconcile.Comparison{c}, topics) {
			got = append(got, m.topic.Topic)
		}
		equal(t, formerQueues, got, want)
	}
}

func TestReplaySendsTogetherOnlyWhatCannotRace(t *testing.T) {
	type msg struct {
		to, minute       int
		key, lane, cause string
	}
	targets := []*target{{}, {}}

	for name, tt := range map[string]struct {
		waiting []msg
		want    []int64
	}{
		"independent":           {[]msg{{key: "a"}, {key: "b"}}, []int64{0, 1}},
		"one key":               {[]msg{{key: "a"}, {key: "a"}}, []int64{0}},
		"two consumers":         {[]msg{{key: "a", lane: "x"}, {key: "a", lane: "x", to: 1}}, []int64{0, 1}},
		"one lane":              {[]msg{{key: "a", lane: "x"}, {key: "b", lane: "x"}}, []int64{0}},
		"behind a waiting one":  {[]msg{{key: "a", lane: "x", cause: "open"}, {key: "b", lane: "x"}}, nil},
		"later than the window": {[]msg{{key: "a", minute: 1}, {key: "b"}}, []int64{1}},
		"causes":                {[]msg{{key: "a", cause: "open"}, {key: "b", cause: "handled"}}, []int64{1}},
	} {
		var waiting []addressed
		for i, m := range tt.waiting {
			row := recovery.Sent{ID: int64(i), Message: &message.Message{Metadata: message.Metadata{wire.HeaderSendKey: m.lane}}}
			kept := &reconcile.Kept{Sent: row, Key: m.key, LocalAt: minutes(m.minute)}
			waiting = append(waiting, addressed{Kept: kept, to: targets[m.to], due: kept.LocalAt, causes: wire.Lineage{{Key: m.cause}}})
		}

		ready, rest := chooseReady(waiting, noon, func(c wire.Cause) bool { return c.Key == "open" })
		var got []int64
		for _, m := range ready {
			got = append(got, m.ID)
		}
		equal(t, name, got, tt.want)
		equal(t, name, len(rest), len(waiting)-len(tt.want))
	}
}

func TestAKeptMessagePassesALaterEventUnlessThatIsItsCause(t *testing.T) {
	to := &target{Plan: &replay.Plan{Comparison: consumerOf("stock", "placed")}}
	to.Names = []string{"stock"}

	for cause, want := range map[string]string{"another": "kept", "unsent": "unsent"} {
		unsent := addressed{Kept: &reconcile.Kept{Key: "unsent"}, to: to, outbox: &database{}, due: minutes(1)}
		kept := addressed{Kept: &reconcile.Kept{Key: "kept"}, to: to, due: noon, causes: wire.Lineage{{Consumer: "stock", Key: cause}}}

		equal(t, cause, enqueue([]addressed{unsent}, kept, noon)[0].Key, want)
	}
}

func TestReplayWaitsForEarlyRetriesUntilAMessageIsOvertaken(t *testing.T) {
	for name, tt := range map[string]struct {
		retryIn   time.Duration
		overtaken int
		want      bool
	}{
		"soon":            {14 * time.Second, 0, true},
		"late":            {15 * time.Second, 0, false},
		"order is broken": {time.Second, 1, false},
	} {
		equal(t, name, waitsForRetry(noon, noon.Add(tt.retryIn), tt.overtaken), tt.want)
	}
}

func TestRetriesLooksOnlyAtDelaysInTheBroker(t *testing.T) {
	named := &recovery.Subscription{Broker: "/"}
	hour := []time.Duration{time.Hour}
	stored := driver.Topology{DeadLetterQueues: []string{"dead"}, Traits: `{"retry_queues":false,"database_queues":true}`}

	for name, tt := range map[string]struct {
		topology     driver.Topology
		sub          *recovery.Subscription
		brokerDelays bool
		want         []time.Duration
	}{
		"default queues":      {driver.Topology{}, named, false, settle.DefaultDelays()},
		"recorded queues":     {driver.Topology{RetrySteps: hour, DeadLetterQueues: []string{"dead"}}, named, false, hour},
		"unnamed broker":      {driver.Topology{}, &recovery.Subscription{}, false, nil},
		"in the database":     {driver.Topology{Broker: "kafka"}, named, false, nil},
		"stored, uncounted":   {stored, named, false, nil},
		"from before storing": {stored, named, true, settle.DefaultDelays()},
		"shown by the broker": {driver.Topology{Broker: "nats"}, named, true, settle.DefaultDelays()},
	} {
		equal(t, name, delaysInBroker(tt.topology, tt.sub, tt.brokerDelays), tt.want)
	}
}
