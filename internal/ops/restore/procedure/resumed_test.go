package procedure

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
)

func TestCatchUpGivesUpOnlyForMissingMessages(t *testing.T) {
	for name, tt := range map[string]struct {
		compared reconcile.Compared
		want     bool
	}{
		"on their way": {reconcile.Compared{Tally: reconcile.Tally{Queued: 1, Retrying: 1}}, false},
		"missing":      {reconcile.Compared{Tally: reconcile.Tally{Missing: 1}}, true},
		"only counted": {reconcile.Compared{Unnamed: 1}, true},
	} {
		equal(t, name, cannotCatchUp(replay.EmptyPlan(&reconcile.Comparison{Compared: tt.compared})), tt.want)
	}
}

func TestCallsWaitsForAClaimOrALastFailure(t *testing.T) {
	for name, tt := range map[string]struct {
		m    reconcile.Kept
		want bool
	}{
		"processed":       {reconcile.Kept{State: reconcile.Processed}, true},
		"earlier failure": {reconcile.Kept{State: reconcile.Dead, FailedAt: minutes(-1), Due: minutes(-1)}, false},
		"retry just due":  {reconcile.Kept{FailedAt: minutes(1), Due: minutes(2)}, false},
		"no retry came":   {reconcile.Kept{FailedAt: minutes(1), Due: minutes(1)}, true},
	} {
		equal(t, name, searchHasEnded(&tt.m, noon, minutes(2)), tt.want)
	}
}

func TestConflictsMovesOnlyAGroupThatWaitsAtOne(t *testing.T) {
	letters := map[string][]numbering.Place{"a": {{Group: "a", Number: 5, Counter: 1}}}

	for name, tt := range map[string]struct {
		at              numbering.Position
		held            []orderview.Held
		moves, finished bool
	}{
		"at the conflict":   {at: numbering.Position{Next: 5, Counter: 1}, moves: true},
		"unknown counter":   {at: numbering.Position{Next: 5}, moves: true},
		"another counter":   {at: numbering.Position{Next: 5, Counter: 2}, finished: true},
		"stopped":           {at: numbering.Position{Next: 5, Stopped: true}, finished: true},
		"before it":         {at: numbering.Position{Next: 4}, finished: true},
		"holds more":        {at: numbering.Position{Next: 6}, held: []orderview.Held{{Group: "a"}}},
		"another one holds": {at: numbering.Position{Next: 6}, held: []orderview.Held{{Group: "b"}}, finished: true},
		"next has failed":   {at: numbering.Position{Next: 6, Failed: true}},
		"next is requeued":  {at: numbering.Position{Next: 6, Idle: -1}},
	} {
		tt.at.Group = "a"
		var want []numbering.Move
		if tt.moves {
			want = []numbering.Move{{From: tt.at, To: 6}}
		}

		moves, finished := decideConflicts(conflictFacts{letters: letters, positions: []numbering.Position{tt.at}, held: tt.held})
		equal(t, name, moves, want)
		equal(t, name, finished, tt.finished)
	}
}

func TestGapsLeavesYoungGapsAndUnaffectedConsumers(t *testing.T) {
	holding := []orderview.Stats{{Consumer: "a", Since: minutes(-1)}, {Consumer: "b", Since: minutes(-1)}, {Consumer: "c", Since: noon}}
	readers := []groups.Reader{{Database: "billing", Consumer: "b"}}

	for name, want := range map[string][]string{"stock": {"a", "b"}, "billing": {"b"}, "mail": nil} {
		equal(t, name, stuckConsumers(Config{Restored: []string{"stock"}}, name, holding, readers, noon), want)
	}
}

func TestCopiesGoToTheConsumersThatTheDisasterHasHit(t *testing.T) {
	stock := restoredDB("stock", recovery.Done, "placed")

	for name, tt := range map[string]struct {
		in   incident
		want []reconcile.Selection
	}{
		"lost broker":  {incidentOf(Config{LostBroker: true}), []reconcile.Selection{{}}},
		"restored":     {incidentOf(Config{}, stock), []reconcile.Selection{{Database: "stock", Restored: true}}},
		"no consumers": {incidentOf(Config{}, restoredDB("shop", recovery.Done)), nil},
	} {
		equal(t, name, mayLackCopies(tt.in), tt.want)
	}
}
