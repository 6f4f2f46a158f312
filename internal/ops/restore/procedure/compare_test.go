package procedure

import (
	"cmp"
	"errors"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// receiverOf returns the consumer billing. Its publishers can be the restored stock, which has handlers, and the
// restored shop, which has none.
func receiverOf(publishers ...string) *receiver {
	restored := databases{restoredDB("shop", recovery.Done), restoredDB("stock", recovery.Done, "placed")}
	return newReceiver(consumerOf("billing", "reserved"), publishers, restored)
}

var oneLost = reconcile.Lost{Events: map[string]string{"order-7": "hash"}}

func TestCompareTrustsAnUnknownKeyOnlyIfNothingIsLost(t *testing.T) {
	unlisted := reconcile.Lost{Unlisted: errors.ErrUnsupported}

	for name, tt := range map[string]struct {
		r      examined
		config Config
		want   bool
	}{
		"drained":             {examined{drained: true}, Config{}, false},
		"queued":              {examined{}, Config{}, true},
		"queued, accepted":    {examined{}, skip(stepCompare), false},
		"queued, not awaited": {examined{}, skip(stepCatchUp), true},
		"lost event":          {examined{drained: true, lost: oneLost}, skip(stepCompare, stepLost), true},
		"claims unlisted":     {examined{drained: true, lost: unlisted}, Config{}, true},
		"unlisted, accepted":  {examined{drained: true, lost: unlisted}, skip(stepCompare), false},
		"reused key":          {examined{drained: true, repeats: repeats{reusedKey: true}}, Config{}, true},
	} {
		equal(t, name, mayHaveUnderOtherID(tt.r, tt.config), tt.want)
	}
}

func TestCompareCountsOnlyReceivedEventsAsKnown(t *testing.T) {
	for m, want := range map[*reconcile.Kept]bool{
		{State: reconcile.Processed}:              true,
		{State: reconcile.Dead}:                   true,
		{State: reconcile.Retrying, Failed: true}: true,
		{State: reconcile.Expired}:                false,
		{State: reconcile.Purged}:                 false,
		{State: reconcile.Queued}:                 false,
	} {
		equal(t, fmt.Sprint("state ", m.State), knowsKey(m), want)
	}
}

func TestCompareSendsOnlyWhatCanDoubleNothing(t *testing.T) {
	billing := []string{"billing"}
	same := []string{"order-7"}

	for name, tt := range map[string]struct {
		evidence     evidence
		matchContent bool
		want         action
	}{
		"known to all":           {evidence{}, true, sendEvent},
		"new to all":             {evidence{unknownTo: 2}, false, sendEvent},
		"at risk":                {evidence{1, billing, nil}, true, keepWithheld},
		"same content":           {evidence{1, billing, same}, false, keepWithheld},
		"same content, declared": {evidence{1, billing, same}, true, discardEvent},
		"another one needs it":   {evidence{2, billing, same}, true, keepWithheld},
	} {
		equal(t, name, decideEvent(tt.evidence, tt.matchContent), tt.want)
	}
}

func TestCompareGuardsATopicWhileMoreWorkCouldDoubleAnEvent(t *testing.T) {
	clean := examined{receiver: receiverOf("stock"), drained: true}
	queued := examined{receiver: receiverOf("stock")}
	lost := examined{receiver: receiverOf("stock"), drained: true, lost: oneLost}
	byPattern := examined{receiver: receiverOf("stock"), drained: true, lost: oneLost}
	byPattern.Topics = []string{"order.*"}

	for name, tt := range map[string]struct {
		topic  guardedTopic
		r      examined
		config Config
		want   bool
	}{
		"nothing lost":        {guardedTopic{}, clean, Config{}, false},
		"undecided":           {guardedTopic{hasUndecided: true, resumed: true}, clean, skip(stepLost), true},
		"lost":                {guardedTopic{resumed: true}, lost, Config{}, true},
		"lost by a pattern":   {guardedTopic{name: "order.paid", resumed: true}, byPattern, Config{}, true},
		"lost elsewhere":      {guardedTopic{name: "other"}, lost, Config{}, false},
		"accepted":            {guardedTopic{resumed: true}, lost, skip(stepLost), false},
		"accepted on hold":    {guardedTopic{}, lost, skip(stepLost), true},
		"source guessed":      {guardedTopic{resumed: true}, examined{receiver: receiverOf(), lost: oneLost}, Config{}, false},
		"queued on hold":      {guardedTopic{}, queued, Config{}, true},
		"queued, timers left": {guardedTopic{resumed: true, timersLeft: true}, queued, Config{}, true},
		"work not awaited":    {guardedTopic{resumed: true}, queued, skip(stepCatchUp), true},
		"queued, work done":   {guardedTopic{resumed: true}, queued, Config{}, false},
	} {
		tt.topic.name = cmp.Or(tt.topic.name, "reserved")
		equal(t, name, needsGuard(tt.topic, []examined{tt.r}, tt.config), tt.want)
	}
}

func TestAnOriginalIsFromARestoredHandlerBeforeTheRestore(t *testing.T) {
	for name, tt := range map[string]struct {
		first, cause, repeated string
		want                   bool
	}{
		"original":        {wire.FormatFirstTime(noon), "stock", "", true},
		"repeat":          {wire.FormatFirstTime(noon), "stock", "1", false},
		"new":             {wire.FormatFirstTime(minutes(1)), "stock", "", false},
		"another handler": {wire.FormatFirstTime(noon), "billing", "", false},
		"undated":         {"", "stock", "", false},
	} {
		header := message.Metadata{
			wire.HeaderFirstTime: tt.first, wire.HeaderCauseConsumer: tt.cause, wire.HeaderRepeated: tt.repeated,
		}
		equal(t, name, isOriginal(header, []string{"stock"}, noon), tt.want)
	}
}
