package procedure

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

func TestHoldOutlastsRunningHandlersAndTheTimeOfTheRestore(t *testing.T) {
	for name, tt := range map[string]struct {
		at, recorded time.Time
		running      bool
		want         time.Duration
	}{
		"stopped":         {noon, noon, false, 3 * time.Second},
		"running":         {noon, noon, true, 63 * time.Second},
		"continued":       {minutes(-1), minutes(-1), true, 3 * time.Second},
		"restore to come": {minutes(1), noon, false, time.Minute},
	} {
		equal(t, name, timeUntilHeld(recovery.Restore{At: tt.at, Changed: tt.recorded, Now: noon}, tt.running), tt.want)
	}
}

func TestDrainWaitsLongerForAQueueThatNoBrokerCounts(t *testing.T) {
	for name, tt := range map[string]struct {
		readers []groups.Reader
		want    time.Duration
		says    string
	}{
		"counted":       {[]groups.Reader{{Asked: true}}, 2 * time.Second, ""},
		"one uncounted": {[]groups.Reader{{Consumer: "mail"}, {Asked: true}}, 15 * time.Second, "warning: *mail*"},
	} {
		got, found := quietPeriod(tt.readers)
		equal(t, name, got, tt.want)
		match(t, name, printed(found, nil), tt.says)
	}
}

func TestCountersGuardsTheTopicsOfIntactConsumers(t *testing.T) {
	opaque := consumerOf("mail", "paid")
	opaque.NotCompared = advice.Prose("a func makes its keys")

	for c, want := range map[*reconcile.Comparison][]string{
		consumerOf("billing", "paid"): {"paid"},
		consumerOf("stock", "paid"):   nil,
		opaque:                        nil,
	} {
		equal(t, c.Consumer, topicsToGuard(Config{Restored: []string{"stock"}}, []*reconcile.Comparison{c}), want)
	}
}
