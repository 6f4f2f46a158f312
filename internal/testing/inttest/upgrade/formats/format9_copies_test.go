package formats

import (
	"encoding/json"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format9"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// copiedDrivers are the databases on which Sekali recognises a copy.
var copiedDrivers = []string{"postgres", "mysql"}

func TestWorkThatFormat9WithheldRunsOnTheOriginal(t *testing.T) {
	afterDecision(t, "--original", func(t *testing.T, s *format9.Service) {
		s.AwaitEffects("step-2")
		want(t, "effects", sorted(s.Column(t, "SELECT id FROM applied")),
			[]string{"behind", "new behind", "new retried", "retried", "step-1", "step-2"})
		want(t, "events", takeJobs(t, s, format9.Notes), []string{"old", "new"})
		want(t, "timers", takeJobs(t, s, format9.Reminders), []string{"old"})
	})
}

func TestWorkThatFormat9WithheldIsDiscardedWithoutTheNewerWork(t *testing.T) {
	afterDecision(t, "--discard", func(t *testing.T, s *format9.Service) {
		want(t, "effects", sorted(s.Column(t, "SELECT id FROM applied")), []string{"new behind", "new retried", "step-1"})
		want(t, "events", takeJobs(t, s, format9.Notes), []string{"new"})
		want(t, "timers", takeJobs(t, s, format9.Reminders), nil)
	})
}

// afterDecision runs the recorded copy, which must still withhold its work. It then decides with a flag of "sekali
// environment", and calls check when no work waits any more.
func afterDecision(t *testing.T, decision string, check func(t *testing.T, s *format9.Service)) {
	testkit.FullOnly(t)
	t.Parallel()
	eachRecordingOn(t, withheld9, copiedDrivers, func(t *testing.T, r recording) {
		base := shop.Open(t, r.loadTables(t))
		base.Connect(shop.VirtualHost)
		s := format9.OpenErrands(t, base)
		r.compareView(t, s.ErrandsView())
		s.Run()

		// All retries and timers are due, and the withheld ones would come first.
		s.AwaitEffects("new retried")
		shop.Await(t, "the newer timer", func() bool { return s.Depth(format9.Reminders) > 0 })
		want(t, "effects before the decision", s.Column(t, "SELECT id FROM applied"), []string{"new retried"})
		want(t, "events before the decision", takeJobs(t, s, format9.Notes), nil)
		want(t, "timers before the decision", takeJobs(t, s, format9.Reminders), []string{"new"})

		mustRun(t, s.Database, "environment", decision, "--why", "decided after the upgrade", "--yes")
		s.SendStep(1)
		s.AwaitEffects("new behind", "step-1")
		for _, table := range []string{"sekali_queued", "sekali_order_held", "sekali_outbox_later", "sekali_outbox"} {
			s.AwaitRows(0, "SELECT id FROM "+table)
		}
		check(t, s)
	})
}

// takeJobs empties a queue, and returns the IDs of its jobs.
func takeJobs(t *testing.T, s *format9.Service, queue string) (ids []string) {
	for _, p := range s.Take(queue) {
		var job format9.Job
		shop.Must(t, json.Unmarshal(p.Body, &job))
		ids = append(ids, job.ID)
	}

	return ids
}

func TestADumpOfFormat9IsRecognisedAsACopy(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachRecordingOn(t, exchange9, copiedDrivers, func(t *testing.T, r recording) {
		d := r.loadCopy(t)
		mustRun(t, d, "migrate", "--apply")
		base := shop.Open(t, d)
		base.Connect(shop.VirtualHost)

		want(t, "withheld work", format9.OpenOnExchange(t, base).Finding().Work, environment.Waiting{Queued: 2})
	})
}
