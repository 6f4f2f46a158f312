package cli

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// branches has the service of each shop that redrives.
var branches sync.Map

func branchOf(s *shop) *branch {
	r, _ := branches.Load(s)
	return r.(*branch)
}

// fixedService starts a service whose handler works again. Its letter 1 is parked, and 2 and 3 wait.
func fixedService(s *shop) {
	r := newBranch(s, &memory{name: "nats"}, "stock", 3)
	r.fixed.Store(true)
	branches.Store(s, r)
	s.t.Cleanup(func() { branches.Delete(s) })
	colleagueRuns("dlq park 1")(s)
}

const unsentLetters = "SELECT id, state FROM sekali_dead_letters WHERE state NOT IN ('sent', 'resolved') ORDER BY id"

// redriven lists the letters that were not sent, and counts the runs of the handler.
func redriven(s *shop) string {
	return fmt.Sprintf("%s; %d handled", s.rows(unsentLetters), branchOf(s).handled.Load())
}

// awaitRuns waits until the service has ended all runs, and has handled what they sent.
func awaitRuns(s *shop) {
	count := func(from string) int { return testkit.Count(s.t, s.db, "SELECT count(*) FROM "+from) }
	testkit.Until(s.t, "the runs have ended", func() bool {
		return count("sekali_runs WHERE state = 'running'") == 0 &&
			count("processed_messages") >= count("sekali_dead_letters WHERE state IN ('sent', 'resolved')")
	})
}

// pausedRun is the ID that withPausedRun gives its run.
const pausedRun = "paused-run"

// withPausedRun is fixedService with a run of the waiting letters that has paused before it sent any.
func withPausedRun(s *shop) {
	fixedService(s)
	id := interruptRun(s, func(ctx context.Context, l *dlq.Letters, pub port.Service, progress func(dlq.Run)) (dlq.Run, error) {
		return l.Redrive(ctx, pub, dlq.RedriveConfig{Filter: dlq.Filter{Queue: "stock"}, Progress: progress})
	})

	details := strings.ReplaceAll(s.rows("SELECT details FROM sekali_runs"), id, pausedRun)
	s.exec(fmt.Sprintf("UPDATE sekali_runs SET id = '%s', details = '%s'", pausedRun, details))
}

// pauseAgain resumes the run, and pauses it again.
func pauseAgain(s *shop) {
	interruptRun(s, func(ctx context.Context, l *dlq.Letters, pub port.Service, progress func(dlq.Run)) (dlq.Run, error) {
		return l.Resume(ctx, pub, pausedRun, dlq.ResumeConfig{Note: dlq.Note{Who: "bob", Why: "x"}, Progress: progress})
	})
}

// interruptRun starts a run while the service is down, and interrupts it. It returns its ID.
func interruptRun(s *shop, start func(context.Context, *dlq.Letters, port.Service, func(dlq.Run)) (dlq.Run, error)) string {
	r := branchOf(s)
	r.stop()
	defer r.start()

	letters, err := dlq.Open(s.t.Context(), s.db, dlq.Config{AllowLossOnCrash: true, Logger: silent.Logger})
	testkit.Must(s.t, err)
	ctx, interrupt := context.WithCancel(s.t.Context())
	defer interrupt()
	run, err := start(ctx, letters, port.Service{Broker: "nats", Wait: time.Minute}, func(dlq.Run) { interrupt() })
	if run.State != dlq.Paused {
		s.t.Fatalf("the run is %s: %v", run.State, err)
	}

	return run.ID
}

func redriveActions() []operatorAction {
	rows := []operatorAction{
		{name: "dlq redrive", command: "dlq redrive --all --timeout 8s", says: "2 sent", rerunIsLogged: true},
		{name: "POST send: queue", page: "queue?name=stock", button: "Redrive all", says: "queue=stock"},
		{name: "POST send: list", page: "letters?state=waiting", button: "Redrive selected", typed: "pick=*", says: "id=2 3"},
		{
			name: "POST send: rest", page: "redrive?id=" + pausedRun, button: "Redrive the rest", says: "queue=stock",
			prepare: func(s *shop) {
				withPausedRun(s)
				colleagueRuns("dlq redrive --cancel " + pausedRun)(s)
			},
		},
	}
	for i := range rows {
		a := &rows[i]
		if a.prepare == nil {
			a.prepare = fixedService
		}
		a.state = redriven
		a.settle = awaitRuns
		a.done = "1 parked; 2 handled"
		a.audit = "redrive"
		a.entries = 1
		a.meddle = colleagueRuns("dlq reopen 1", "dlq edit 2 --set-header a=b")
		a.meddled = "1 waiting, 2 waiting; 1 handled"
		a.notices = "letter 2 has changed"
	}

	return append(rows, operatorAction{
		name: "POST send: letter", page: "letter?id=2", button: "Redrive",
		prepare: fixedService, state: redriven, settle: awaitRuns, done: "1 parked, 3 waiting; 1 handled",
		says: "id=2", audit: "redrive", entries: 1,
		meddle:  colleagueRuns("dlq edit 2 --set-header a=b"),
		meddled: "1 parked, 2 waiting, 3 waiting; 0 handled", notices: "letter 2 has changed",
	})
}

// dividedActions redrive the letters of two workers, which takes a run for each queue.
func dividedActions() []operatorAction {
	rows := []operatorAction{
		{name: "dlq redrive: queues", command: "dlq redrive --all --timeout 8s", says: "Queue mail:"},
		{
			name: "POST send: queues", page: "letters", button: "Redrive selected", typed: "pick=*",
			says: "id=3 4", audit: "redrive", entries: 2,
		},
	}
	for i := range rows {
		a := &rows[i]
		a.prepare = func(s *shop) { newWorkers(s, "orders", "mail") }
		a.state = func(s *shop) string {
			return s.rows(unsentLetters) + "; " + s.rows("SELECT count(*) FROM processed_messages") + " processed"
		}
		a.settle = awaitRuns
		a.done = "; 4 processed"
		a.meddle = colleagueRuns("dlq edit 3 --set-header a=b")
		a.meddled = "3 waiting; 3 processed"
		a.notices = "letter 3 has changed"
	}

	return rows
}

func runActions() []operatorAction {
	const page = "redrive?id=" + pausedRun
	runState := stateOf("SELECT state FROM sekali_runs")

	return []operatorAction{
		{
			name: "dlq redrive: resume", command: "dlq redrive --timeout 8s --resume " + pausedRun,
			prepare: withPausedRun, state: redriven, settle: awaitRuns, done: "1 parked; 2 handled",
			says: "looked at 2 letters", audit: "resume redrive", entries: 1, rerunIsLogged: true,
		},
		{
			name: "dlq redrive: cancel", command: "dlq redrive --cancel " + pausedRun,
			prepare: withPausedRun, state: runState, done: "cancelled",
			says: "Cancelled run", audit: "cancel redrive", entries: 1,
		},
		{
			name: "dlq runs", command: "dlq runs " + pausedRun, // it resolves what was processed, and only reports states
			prepare: func(s *shop) {
				withPausedRun(s)
				colleagueRuns("dlq redrive --resume " + pausedRun)(s)
				awaitRuns(s)
				branchOf(s).stop()
				s.exec("UPDATE sekali_dead_letters SET state = 'sent' WHERE id > 1")
			},
			state: letterStates, done: "1 parked, 2 resolved, 3 resolved",
		},
		{
			name: "POST resume", page: page, button: "Resume",
			prepare: withPausedRun, state: redriven, settle: awaitRuns, done: "1 parked; 2 handled",
			says: "resume redrive", audit: "resume redrive", entries: 1,
			meddle: pauseAgain, meddled: "1 parked, 2 waiting, 3 waiting; 0 handled", notices: "it is paused again",
		},
		{
			name: "POST cancel", page: page, button: "Cancel",
			prepare: withPausedRun, state: runState, done: "cancelled",
			says: "cancel redrive", audit: "cancel redrive", entries: 1,
			meddle: pauseAgain, meddled: "paused", notices: "it is paused again",
		},
	}
}
