package procedure

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

func TestAWaitEndsByItsResultASkipOrATimeout(t *testing.T) {
	const timeout = "*problem: busy warning: If you go on without that, it hurts: * --skip "

	for name, tt := range map[string]struct {
		step    string
		config  Config
		busyFor time.Duration
		want    string
		wantErr error
	}{
		"short":                    {stepDrain, Config{}, time.Second, "", nil},
		"long":                     {stepDrain, Config{}, 5 * time.Second, "waiting: busy", nil},
		"start speaks at once":     {stepStart, Config{}, time.Second, "waiting: busy", nil},
		"skipped":                  {stepDrain, skip(stepDrain), time.Hour, "warning: Skipped, so it hurts. busy", nil},
		"catch-up skips compare":   {stepCompare, skip(stepCatchUp), time.Hour, "warning: Skipped*", nil},
		"an operator decides":      {stepDecision, Config{}, time.Second, "waiting: busy", nil},
		"a script cannot decide":   {stepDecision, Config{Unattended: true}, time.Second, timeout + "decision *", ErrUnfinished},
		"a script starts services": {stepStart, Config{Unattended: true}, time.Second, "waiting: busy", nil},
		"lost does not skip waits": {stepCompare, skip(stepLost), time.Hour, timeout + "compare *", ErrUnfinished},
	} {
		synctest.Test(t, func(t *testing.T) {
			var said findings
			out := &output{report: func(line Line) { said.lines = append(said.lines, line) }}
			s := out.begin(tt.step, incidentOf(tt.config, restoredDB("stock", recovery.Hold)))

			began := time.Now()
			err := s.await(t.Context(), "it hurts", func(context.Context) (advice.Text, error) {
				if time.Since(began) < tt.busyFor {
					return advice.Prose("busy"), nil
				}
				return nil, nil
			})

			match(t, name, printed(said, nil), tt.want)
			equal(t, name, errors.Is(err, tt.wantErr), true)
			equal(t, name, out.problems > 0, tt.wantErr != nil)
		})
	}
}

func TestAStepReportsNoStateWhoseWaitWasSkipped(t *testing.T) {
	var said findings
	out := &output{report: func(line Line) { said.lines = append(said.lines, line) }}

	for _, pending := range []advice.Text{advice.Prose("busy"), nil} {
		s := out.begin(stepDrain, incidentOf(skip(stepDrain)))
		err := s.await(t.Context(), "it hurts", func(context.Context) (advice.Text, error) { return pending, nil })
		equal(t, "the wait", err, nil)
		s.reachedf("drained")
	}

	match(t, "one skipped wait, and one needless", printed(said, nil), "warning: Skipped, so it hurts. busy result: drained")
}

func TestTheNextCommandRepeatsWhatTheOperatorHasAccepted(t *testing.T) {
	for flags, c := range map[string]Config{
		"":                            skip(stepDrain),
		"--skip compare --skip lost ": skip(stepLost, stepCompare),
		"--backup-at 2026-03-02T11:00:00Z --force ": {Force: true, Declared: reconcile.Declared{BackupAt: minutes(-60)}},
		"--stable-reference pay ":                   {StableReferences: []string{"pay"}},
		"--match-content paid --window 1m0s ":       {MatchContent: []string{"paid"}, Window: time.Minute},
	} {
		got := incidentOf(c, restoredDB("stock", recovery.Hold)).command().String()
		equal(t, flags, got, "sekali recover stock --at 2026-03-02T12:00:00Z "+flags+"--why ...")
	}
}

func TestThePhaseDecidesWhoIsStartedAndResumed(t *testing.T) {
	unrecorded := restoredDB("stock", recovery.Hold, "placed")
	unrecorded.restore.ID = 0

	for name, tt := range map[string]struct {
		d                 *database
		replaying, onHold bool
	}{
		"not recorded yet": {unrecorded, false, false},
		"hold":             {restoredDB("stock", recovery.Hold, "placed"), false, true},
		"replay":           {restoredDB("stock", recovery.Replay, "placed"), true, true},
		"no consumers":     {restoredDB("stock", recovery.Replay), false, true},
		"done":             {restoredDB("stock", recovery.Done, "placed"), false, false},
	} {
		in := incidentOf(Config{}, tt.d)
		equal(t, name, len(in.restored.replaying()) > 0, tt.replaying)
		equal(t, name, len(in.restored.onHold()) > 0, tt.onHold)

		want := "drain: broken"
		if tt.onHold {
			want += ". The services of stock stay held. * --abandon *"
		}
		match(t, name, explainStop(in, stepDrain, errors.New("broken")).Error(), want)
	}
}
