package health

import (
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// jobTexts says for each background job what it is, and what its failure leads to.
var jobTexts = map[history.Part]struct{ name, effect string }{
	history.Purge:         {"the purge of old claims, dead letters and calls", "No message is affected, but their tables grow"},
	history.SentPurge:     {"the purge of the outbox's sent events", "No message is affected, but table sekali_sent grows"},
	history.HistoryPurge:  {"the purge of old heartbeats", "No message is affected, but table sekali_instances grows"},
	history.Collector:     {"the job that stores dead letters", "New dead letters wait in their queue, where you cannot list or redrive them"},
	history.Redrives:      {"the job that sends redrives", "A redrive that you start waits"},
	history.Outbox:        {"the relay of the outbox", "Events and timers stay in the database, and are not sent"},
	history.HeldMessages:  {"the job that releases ordered messages", "Messages that arrived out of order stay stored, although their turn has come"},
	history.LaneRepair:    {"the repair of stored retries", "If someone has deleted a retry with SQL, the later messages of its key keep waiting"},
	history.HeldLanes:     {"the job that opens held lanes", "Messages keep waiting behind a dead letter that was redriven or discarded"},
	history.Receipts:      {"the job that writes and purges table sekali_receipts", "After a database restore, processed messages may be reported as missing"},
	history.FailoverCheck: {"the check for lost commits", "A database failover that loses commits would go unnoticed"},
	history.CrashMarks:    {"the job that counts crashes", "A message that crashes the process could block its queue"},
}

// jobFailure is the failure of one job, in all instances of a service.
type jobFailure struct {
	instance  queues.Instance // whose failure is the oldest
	stall     history.Stall
	processes []string
}

// addRecurring adds the failures that recur in the background of ready instances.
func (h Health) addRecurring(p *problem.List) {
	var failures []*jobFailure
	for _, in := range h.Instances {
		for _, stall := range in.Stalls {
			switch {
			case !stall.Recurs:
			case stall.Part == history.Writes:
				about := problem.Problem{Area: problem.InConsumer, Kind: problem.KindRefusedWrites, Database: in.Database, Service: in.Service}
				p.Addf(about, "%s on %s: statements or events are refused since %s, %s. Sekali refuses them because "+
					"the application's code passes no open transaction, and does not retry them: correct that code, and repeat the lost work",
					in.Service, in.Process, utc(stall.Since), advice.Read(stall.Text))
			case !h.showsCause(in, stall.Part):
				failures = mergeFailure(failures, in, stall)
			}
		}
	}

	for _, f := range failures {
		f.addTo(p)
	}
}

// showsCause reports whether another problem explains why a job fails.
func (h Health) showsCause(in queues.Instance, job history.Part) bool {
	if job == history.HeldMessages { // it publishes
		return slices.ContainsFunc(in.Stalls, func(s history.Stall) bool { return s.Part == history.Broker })
	}

	var stuck problem.List
	if o := h.outbox(in.Database); o != nil && job == history.Outbox {
		addStuck(&stuck, h, *o)
	}

	return len(stuck) > 0
}

func mergeFailure(all []*jobFailure, in queues.Instance, stall history.Stall) []*jobFailure {
	for _, f := range all {
		if f.instance.Database != in.Database || f.instance.Service != in.Service || f.stall.Part != stall.Part {
			continue
		}

		f.processes = append(f.processes, in.Process)
		if stall.Since.Before(f.stall.Since) {
			f.stall = stall
		}
		return all
	}

	return append(all, &jobFailure{instance: in, stall: stall, processes: []string{in.Process}})
}

func (f *jobFailure) addTo(p *problem.List) {
	text, known := jobTexts[f.stall.Part]
	if !known { // a later release has reported it
		text.name = "the background job " + string(f.stall.Part)
		text.effect = "Its work waits"
	}

	about := problem.Problem{
		Area: problem.InConsumer, Kind: problem.KindJobFailing, Database: f.instance.Database, Service: f.instance.Service,
		Part: string(f.stall.Part),
	}
	cause := strings.ReplaceAll(f.stall.Text, "\n", "; ")
	p.Addf(about, "%s: %s keeps failing on %s since %s, %s. %s. Fix that error, such as a missing privilege or a lock: "+
		"the service retries by itself, and needs no restart",
		f.instance.Service, text.name, instances(f.processes), utc(f.stall.Since), advice.Read(cause), text.effect)
}
