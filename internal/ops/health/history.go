package health

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// readConsumers completes the queues of one inbox with their services, instances and history, and judges them.
func (h *Health) readConsumers(ctx context.Context, d system.Database) error {
	if d.Inbox == nil {
		return nil
	}

	consumers, err := d.Inbox.Consumers(ctx)
	if err != nil {
		return err
	}
	processes, err := d.Inbox.Processes(ctx)
	if err != nil {
		return err
	}
	retired, err := inboxlink.Retired(ctx, d.Inbox)
	if err != nil {
		return err
	}

	hour, err := history.Read(ctx, inboxlink.Of(d.Inbox).History, history.Hour)
	known := err == nil
	if errors.Is(err, history.ErrNoStore) {
		h.caveatf(d.Name, "the rates, errors and stalls in %s: %s", system.Named("inbox", d.Name), err)
		err = nil
	}
	day := sync.OnceValue(func() (r history.Report) {
		r, err = history.Read(ctx, inboxlink.Of(d.Inbox).History, history.Day)
		return r
	})

	actions := sync.OnceValue(func() []driver.Action {
		latest, _ := private.Of(d.Inbox).Actions(ctx, 0) // a service's role need not read them
		return latest
	})

	registered := make(map[string]inbox.Consumer, len(consumers))
	for _, c := range consumers {
		registered[c.Name] = c
	}
	in := inboxFacts{d.Name, known, hour, day, h.addInstances(d.Name, registered, processes, hour, known)}

	readings := queues.NewReadings(d.Inbox)
	var readingErr error
	for i := range h.Queues {
		q := &h.Queues[i]
		if q.Inbox != d.Name || q.Consumer == "" {
			continue
		}
		q.Unended = lastIsUnended(processes, q.Consumer)
		if readingErr == nil && h.mayUseTable(*q) {
			q.Reading, readingErr = readings.Of(ctx, q.Status, registered[q.Consumer].Service)
		}
		if in.complete(q, registered[q.Consumer], h.Span); q.Failing != nil && q.Retries.Count == 0 {
			q.Former = formerQueue(actions(), q.Consumer, hour.Now)
		}
		if q.Delay.Behind {
			discountPause(q, past{now: hour.Now, hour: hour.Consumers[q.Consumer]}, actions())
		}
	}
	for _, c := range consumers {
		if retired.Has(c.Name) {
			h.Retired = append(h.Retired, RetiredConsumer{d.Name, c.Name, retired[c.Name]})
			continue
		}
		h.addEndpoint(in, c)
	}
	if o := h.outbox(d.Name); o != nil {
		o.followsShutdown = slices.ContainsFunc(hour.Instances, func(in history.Instance) bool {
			return !in.Running && in.Exit == nil && hour.Now.Sub(in.Seen) <= history.SilentAfter // a killed one still counts as running
		})
	}
	h.readTurns(ctx, d)
	h.addSilent(d.Name, processes)
	h.explainExits(d.Name, hour)
	h.addRestarts(d.Name, hour)

	return cmp.Or(err, readingErr, h.readLosses(ctx, d, consumers))
}

// inboxFacts is what the instances of one inbox have written.
type inboxFacts struct {
	name  string
	known bool // the history is
	hour  history.Report
	day   func() history.Report
	// running has the instances of each consumer.
	running map[string][]queues.Instance
}

// complete adds them to the row of a consumer, and judges it.
func (in inboxFacts) complete(q *queues.Queue, c inbox.Consumer, span history.Span) {
	q.Service, q.Instances = c.Service, in.running[c.Name]
	q.Observes = c.Mode == inbox.Observe && !registryrow.ParseKeyRule(c.KeyRule).MakesCalls // calls ignore the mode
	if c.Paused() && c.PausedSince.Equal(q.Since) {                                         // the status has read the row earlier
		q.PauseVersion = inboxlink.ConsumerVersion(c)
	}
	if !in.known || len(q.Instances) > 0 && !slices.ContainsFunc(q.Instances, recorded) {
		q.Failing = failing(nil, q.Retries)
		return
	}

	justRegistered := in.hour.Now.Sub(c.Horizon).Abs() < history.Every
	q.Unheard = q.State == dlq.Runs && len(q.Instances) == 0 && !justRegistered && !isStarting(in.hour, c.Service, in.running)
	if q.Backlog = in.hour.Backlogs[c.Name]; span == history.Day {
		q.Backlog.Points = in.day().Backlogs[c.Name].Points
	}
	if len(q.Instances) == 0 { // the last count is that of an instance that has ended
		q.Backlog.Current = false
	}

	p := past{in.hour.Now, in.hour.Consumers[c.Name], func() history.Consumer { return in.day().Consumers[c.Name] }}
	judgeDelay(q, p)
	judge(q, p, span)
}

func recorded(in queues.Instance) bool { return !in.Unrecorded }

// addInstances adds the running processes of an inbox, and returns those of each consumer.
func (h *Health) addInstances(
	database string, consumers map[string]inbox.Consumer, processes []inbox.Process, r history.Report, known bool,
) map[string][]queues.Instance {
	late, gone := lateProcesses(processes, r)

	var all []queues.Instance
	for _, in := range r.Instances {
		if in.Running && !gone[in.Process] {
			all = append(all, queues.Instance{
				Database: database, Service: in.Service, Process: in.Process, Seen: in.Seen, Stalls: in.Stalls, Late: late[in.Process],
			})
			h.addNotices(database, in)
		}
	}

	of := make(map[string][]queues.Instance)
	var unrecorded []string
	for _, p := range processes {
		name := registryrow.ParseProcess(p.Name).Name
		if !history.Running(p) || gone[name] {
			continue
		}

		in := queues.Instance{Database: database, Service: consumers[p.Consumer].Service, Process: name, Seen: p.Seen, Late: late[name]}
		if in.Unrecorded = !known || slices.Contains(r.Unrecorded[p.Consumer], name); in.Unrecorded && known {
			unrecorded = append(unrecorded, name)
		}
		if !slices.ContainsFunc(all, func(o queues.Instance) bool { return o.Process == name && o.Service == in.Service }) {
			all = append(all, in)
		}

		for _, whole := range all {
			for _, stall := range whole.Stalls {
				if whole.Process == name && stall.Consumer == p.Consumer {
					in.Stalls = append(in.Stalls, stall)
				}
			}
		}
		of[p.Consumer] = append(of[p.Consumer], in)
	}

	if slices.Sort(unrecorded); len(unrecorded) > 0 {
		fix := "GRANT their user SELECT, INSERT, UPDATE, DELETE on sekali_history and sekali_instances"
		if slices.ContainsFunc(r.Instances, func(in history.Instance) bool { return in.Process == unrecorded[0] }) {
			fix = "their last write has failed; unless the database was unavailable, " + fix
		} else {
			fix += ", or upgrade them if they have an older release"
		}
		h.caveatf(database, "the rates, errors and stalls of %s in %s: %s",
			instances(slices.Compact(unrecorded)), system.Named("inbox", database), fix)
	}
	h.Instances = append(h.Instances, all...)

	return of
}

func (h Health) outbox(database string) *OutboxHealth {
	if i := slices.IndexFunc(h.Outboxes, func(o OutboxHealth) bool { return o.Database == database }); i >= 0 {
		return &h.Outboxes[i]
	}

	return nil
}

// explainOutboxes gives the stall of a relay to an outbox that knows no cause, as when a publish never returns.
func (h *Health) explainOutboxes() {
	for _, in := range h.Instances {
		for _, stall := range in.Stalls {
			if o := h.outbox(in.Database); stall.Part == history.Relay && o != nil && len(o.Setbacks) == 0 {
				o.Setbacks = []history.Setback{{Text: stall.Text}}
			}
		}
	}
}

func instances(names []string) string {
	more := ""
	if len(names) > 1 {
		more = ", ..."
	}

	return fmt.Sprintf("%s (%s%s)", advice.Plural(len(names), "instance"), names[0], more)
}

// judge sets what the history says of the queue.
func judge(q *queues.Queue, p past, span history.Span) {
	if q.History, q.Rate = &p.hour, p.rate(); span == history.Day {
		q.History = new(p.day())
	}
	if len(q.History.Errors) > 0 {
		q.LastError = &q.History.Errors[0]
	}

	if r := &q.Retries; r.Count > 0 && len(r.Errors) == 0 {
		estimate(r, p)
	}
	q.Failing = failing(&p, q.Retries)

	stall, stalls := oldestStall(*q)
	if stalls > 0 && q.State == dlq.Absent && (q.Broker == nil || !q.Broker.Missing) { // its service runs already
		q.Why = stall.Text
		if q.WaitsAsPlanned() { // it stays outside its group on purpose
			q.State = dlq.Runs
			q.Why = ""
			q.Since = time.Time{}
		}
	}
	untaken := q.Delay.Waiting > q.Unacked().Waiting
	q.Idle = q.State == dlq.Runs && untaken && q.Delay.Limit > 0 && stalls == 0 &&
		len(p.since(RecentWindow)) == 0 && !slices.ContainsFunc(q.Instances, func(in queues.Instance) bool { return in.Unrecorded })
}

// estimate takes the errors and the beginning from the history, because a retry queue cannot be read.
func estimate(r *queues.Retries, p past) {
	if r.Since.IsZero() {
		_, r.Since = p.origin(r.Count)
	}

	all := p.hour.Errors
	if p.now.Sub(r.Since) >= history.Hour.Step()*59 {
		all = p.day().Errors
	}
	r.Errors = slices.DeleteFunc(slices.Clone(all), func(f history.Failure) bool { return f.Last.Before(r.Since) })
	slices.SortStableFunc(r.Errors, mostFrequent)

	// A bucket may begin long before its first error.
	if len(r.Errors) > 0 && !r.Since.IsZero() {
		first := slices.MinFunc(r.Errors, func(x, y history.Failure) int { return x.First.Compare(y.First) }).First
		if first.Sub(r.Since) < history.Day.Step() {
			r.Since = times.Later(r.Since, first)
		}
	}
}

func mostFrequent(x, y history.Failure) int { return cmp.Compare(y.Count, x.Count) }
