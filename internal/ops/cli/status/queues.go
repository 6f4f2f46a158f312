package status

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// shownErrors is how many errors of a queue's retries are printed.
const shownErrors = 3

// queueTable prints the queues by service. JSON has them in the order of their names.
func (a *app) queueTable(h health.Health) {
	table := a.Out.Table("QUEUE", "CONSUMER", "WAITING", "RETRYING", "DEAD", "OK/m", "DUP/m", "FAIL/m")

	services := h.Services()
	if a.Flags.JSON {
		services = []health.Service{{Queues: h.Queues, Endpoints: h.Endpoints}}
	}
	for _, s := range services {
		table.Headingf("%s", serviceHeading(s))
		for _, q := range s.Queues {
			table.Row(newQueueOut(q), cellsOf(h, q)...)
			a.notes(table, h, q)
		}
		for _, e := range s.Endpoints {
			cells := cellsOf(h, e)
			copy(cells[2:], []any{"-", "-", "-"})
			table.Row(newEndpointOut(e), cells...)
			table.Notef("%s", e.Why)
			table.Notef("%s", e.RetireAdvice())
			a.failureNotes(table, e)
		}
	}
	if len(h.Retired) == 0 {
		table.End("No consumer is registered yet: a service registers its own when it starts.")
		a.legend(h)
		return
	}

	table.End("All consumers are retired.")
	a.legend(h)
	for _, r := range h.Retired {
		a.Out.Object(r, func() { a.Out.Linef("Retired since %s: %s", report.Time(r.Since), report.Printable(r.Consumer)) })
	}
}

// legend explains the marks of incomplete counts, if the table has any.
func (a *app) legend(h health.Health) {
	var cells []any
	for _, q := range h.Queues {
		cells = append(cells, cellsOf(h, q)[1:]...) // without the name
	}

	var marks []string
	for _, mark := range []struct{ suffix, meaning string }{
		{"+", `"+" means at least`},
		{"?", `"?" means not known`},
		{"n/a", `"n/a" means that only the broker's tools show it`},
	} {
		if slices.ContainsFunc(cells, func(cell any) bool { return strings.HasSuffix(fmt.Sprint(cell), mark.suffix) }) {
			marks = append(marks, mark.meaning)
		}
	}
	if len(marks) > 0 {
		a.Out.Wrap("In the table, ", advice.Prose(strings.Join(marks, "; ")+"."))
	}
}

func serviceHeading(s health.Service) string {
	if s.Name == "" {
		return "Without a registered consumer"
	}

	text := "Service " + s.Name
	if s.Database != system.DefaultName {
		text += " (inbox " + s.Database + ")"
	}
	text += ", " + advice.Plural(len(s.Instances), "instance")
	names := make([]string, len(s.Instances))
	for i, in := range s.Instances {
		names[i] = in.Process
		if in.Late {
			names[i] += " (heartbeat overdue)"
		}
	}
	if len(names) > 0 {
		text += ": " + strings.Join(names, ", ")
	}

	return text
}

func waitingCell(h health.Health, q queues.Queue) string {
	n, complete := q.Waiting()
	sampled := q.Backlog.Current && !queues.TraitsOf(q.Status).OpaquePubSubs // Waiting has an application's sample
	if q.Broker == nil && sampled && !h.Lacks(system.TheBroker, "") {        // the sample may precede the outage
		n = max(n, q.Unacked().AddTo(q.Backlog.Waiting)+q.Retries.Behind) // a service's count has the rows that are due
		complete = q.Stored.Counted()
	}
	invisible := queues.TraitsOf(q.Status).OpaquePubSubs && q.Stored.Counted() && !h.Lacks(system.TheBroker, "")
	switch {
	case n == 0 && !complete && invisible: // no flag or repair would give a number
		return "n/a"
	case n == 0 && !complete:
		return "?"
	}

	return atLeastCount(n, !complete || q.Unacked().Partial)
}

func cellsOf(h health.Health, q queues.Queue) []any {
	retrying := "?"
	dead := "?"
	if q.Retries.Known || q.Retries.Count > 0 {
		retrying = atLeastCount(q.Retries.Count, !q.Retries.Known)
	}
	if !h.Lacks(system.LettersTable, "") {
		dead = atLeastCount(q.Dead(), q.MayHaveMore() || h.Lacks(system.OwnLetters, q.Inbox))
	}

	rate := func(n float64) string {
		switch {
		case q.History == nil:
			return "?"
		case n > 0 && n < 9.95:
			return strconv.FormatFloat(n, 'f', 1, 64)
		}
		return strconv.FormatFloat(n, 'f', 0, 64)
	}

	return []any{
		q.Label(), cmp.Or(q.ShownState(), "?"), waitingCell(h, q), retrying, dead,
		rate(q.Rate.Processed), rate(q.Rate.Duplicate), rate(q.Rate.Failed),
	}
}

func atLeastCount(n int64, more bool) string {
	if more {
		return fmt.Sprint(n, "+")
	}

	return strconv.FormatInt(n, 10)
}

// QueueOut is a queue in JSON.
type QueueOut struct {
	dlq.Status

	Tables     []queues.Share       `json:"tables,omitempty"`
	Service    string               `json:"service,omitempty"`
	Instances  []queues.Instance    `json:"instances,omitempty"`
	Rate       *queues.Rate         `json:"per_minute,omitempty"` // nil if it is not known
	LastError  *history.Failure     `json:"last_error,omitempty"`
	Retries    queues.Retries       `json:"retries"`
	Failing    *queues.Failing      `json:"failing,omitempty"`
	Untouched  bool                 `json:"untouched,omitempty"`
	Observes   bool                 `json:"observes,omitempty"`
	Delay      *float64             `json:"delay_seconds,omitempty"` // nil if it is not known
	Behind     bool                 `json:"behind,omitempty"`
	Partitions []views.PartitionOut `json:"stopped_partitions,omitempty"`
	Backlog    *int64               `json:"backlog,omitempty"` // in the broker and in the table; nil if it is not known
	StoredAge  float64              `json:"stored_age_seconds,omitempty"`
	HandBack   *queues.HandBack     `json:"hand_back,omitempty"`
	Prefetched bool                 `json:"holds_prefetched,omitempty"`
	Partial    bool                 `json:"backlog_partial,omitempty"` // Backlog and Delay are lower bounds
}

func newQueueOut(q queues.Queue) QueueOut {
	out := QueueOut{
		q.Status, q.Tables, q.Service, q.Instances, nil, q.LastError, q.Retries, q.Failing, q.Untouched, q.Observes,
		nil, q.Delay.Behind, nil, nil, q.Stored.Age.Round(time.Second).Seconds(), q.HandBack, q.HoldsPrefetched(),
		q.Unacked().Partial,
	}
	if n, complete := q.Waiting(); complete {
		out.Backlog = &n
	}
	for _, p := range slices.Concat(q.Stops...) {
		out.Partitions = append(out.Partitions, views.NewPartitionOut(p))
	}
	if q.Delay.Known {
		out.Delay = new(q.Delay.Value.Round(time.Second).Seconds())
	}
	if q.History != nil {
		out.Rate = &q.Rate
	}

	return out
}

// EndpointOut is an endpoint in JSON. It has no field queue, by which scripts select the queues.
type EndpointOut struct {
	Endpoint  string            `json:"endpoint"`
	Inbox     string            `json:"inbox"`
	Service   string            `json:"service"`
	State     dlq.ConsumerState `json:"endpoint_state"`
	Instances []queues.Instance `json:"instances,omitempty"`
	Rate      *queues.Rate      `json:"per_minute,omitempty"`
	LastError *history.Failure  `json:"last_error,omitempty"`
	Failing   *queues.Failing   `json:"failing,omitempty"`
}

func newEndpointOut(e queues.Queue) EndpointOut {
	return EndpointOut{e.Consumer, e.Inbox, e.Service, e.State, e.Instances, newQueueOut(e).Rate, e.LastError, e.Failing}
}

// notes say what is wrong with a queue, and what to do.
func (a *app) notes(table *report.Table, h health.Health, s queues.Queue) {
	since := ""
	if !s.Since.IsZero() {
		since = " since " + report.Time(s.Since)
	}
	why := advice.Read(errortext.Failure(s.Why).WithoutStack())
	switch s.KnownState() {
	case dlq.Runs, "":
		if s.Name == queues.Nameless {
			table.Notef("These dead letters do not name their queue. Set it before a redrive: %s",
				advice.DLQEdit.With("ID").Flag("--to", "QUEUE").Why())
		} else if s.Why != "" && s.MoveTo == "" {
			table.Notef("It is not known whether its dead letters were processed: %s", why)
		}
	case dlq.PausedByOperator:
		table.Notef("Paused%s %s", since, why)
		if s.HoldsPrefetched() {
			table.Notef("Its %s.", queues.PrefetchedAdvice)
		}
		if s.Retired() {
			table.Notef("Its queue does not exist, so nothing waits.")
		} else {
			table.Notef("To continue, resume %s: %s", health.ConsumerOf(s), advice.Resume.With(s.Consumer).Why())
		}
		if s.Broker != nil && s.Broker.Missing && s.Broker.Retrying > 0 {
			table.Notef("Its queue does not exist, so the messages in its retry queues cannot come back to it.")
		}
	case dlq.Retired:
		if text := h.AbandonedAdvice(s); text != nil {
			table.Notef("Needs a decision: %s.", text)
		}
	case dlq.StoppedItself:
		table.Notef("Stopped by its circuit breaker%s, in %d of %s: %s",
			since, s.Stopped, advice.Plural(s.Processes, "process"), why)
	case dlq.Silent:
		table.Notef("No heartbeat%s: %s", since, why)
		table.Notef("%s", h.Caution(s))
	case dlq.Absent:
		if s.Vacated() || s.HandBack != nil && s.HandBack.Done {
			break
		}
		table.Notef("Nothing handles its messages%s: %s", since, why)
		table.Notef("%s", h.Caution(s))
	}
	table.Notef("%s", health.Standby(s))
	if s.MoveTo != "" {
		table.Notef("This is a former queue: %s", s.MoveAdvice())
	}
	if len(s.SilentHolders) > 0 {
		table.Notef("Messages may be held by %s, which sends no heartbeat.", strings.Join(s.SilentHolders, " or "))
	}
	table.Notef("%s", s.RetireAdvice())
	if s.HandBack != nil {
		table.Notef("It is %s", s.HandBackAdvice())
	}
	for _, stop := range s.Stops {
		table.Notef("Needs a decision: %s.", stop.Cause())
		for _, choice := range stop.Choices() {
			table.Notef("%s", choice)
		}
	}
	switch {
	case len(s.Stops) > 0, s.Delay.OfStored:
	case s.Delay.Behind && !s.Untouched:
		table.Notef("It is %s", s.DelayAdvice())
	case s.Delay.Known && s.Delay.Value >= time.Minute:
		table.Notef("A new message waits for %s.", s.Delay.Approximately())
	}
	if s.Observes && !s.Retired() {
		table.Notef("It is in observe mode, so duplicates take effect again. To skip them:")
		table.Notef("%s", advice.InboxMode.With(s.Consumer, "enforce").Why())
	}
	for _, share := range s.Shares() {
		a.letterNotes(table, share)
	}
	views.Uncollected(table.Notef, s.Status)
	a.failureNotes(table, s)
}

// failureNotes print the stalls, retries and errors of a queue.
func (a *app) failureNotes(table *report.Table, q queues.Queue) {
	for _, in := range q.Instances {
		for _, stall := range in.Stalls {
			state := "Stalled"
			if stall.Planned {
				state = "Waiting"
			}
			table.Notef("%s on %s since %s: %s", state, in.Process, report.Time(stall.Since), advice.Read(stall.Text))
		}
	}
	if q.Failing != nil {
		a.failingNotes(table, q)
	}

	r := q.Retries
	if r.Count > 0 {
		text := "Waiting for a retry: " + queues.AtLeast(r.Count, "message", r.Partial)
		if !r.Since.IsZero() {
			text += ", since " + report.Time(r.Since)
		}
		if len(r.Errors) == 0 {
			text += ". The log of the service says why"
		}
		table.Notef("%s.", text)
	}

	if r.Pending > 0 {
		table.Notef("Pending after NotYet, which is no failure: %s. To list them: %s",
			queues.AtLeast(r.Pending, "message", r.Partial), advice.RetriesList.Flag("--consumer", q.Consumer))
	}

	shown := r.Errors[:min(len(r.Errors), shownErrors)]
	if most := health.MainError(q); len(shown) == 0 && q.Failing != nil && most != q.LastError {
		shown = []history.Failure{*most}
	}
	for _, f := range shown {
		table.Notef("Error (%s): %s", advice.Plural(f.Count, "time"), advice.Read(f.Shown()))
	}
	if last := q.LastError; last != nil && !slices.ContainsFunc(shown, last.SameError) {
		table.Notef("Last error, at %s: %s", report.Time(last.Last), advice.Read(last.Shown()))
	}

	if q.Broker != nil && q.Broker.Retrying > 0 {
		table.Notef("To inspect the retries, make dead letters of them, which you must then redrive yourself:")
		table.Notef("%s", advice.CollectAll.With(q.Broker.RetryQueues...))
	}

	// This precedes the lanes, because it is no remedy for those that wait behind a dead letter.
	backsOff := r.Count > 0 || slices.ContainsFunc(r.Groups, func(lane queued.Blocked) bool { return lane.Due.After(time.Now()) })
	if r.Behind > 0 && backsOff {
		table.Notef("To see which messages and lanes these are: %s", advice.RetriesList.Flag("--consumer", q.Consumer))
		table.Notef("After a fix, run the retries at once: %s", advice.InboxRetryNow.With(q.Consumer).Why())
	}
	a.laneNotes(table, q)
}

// failingNotes say how many messages have failed, and when the last one did, since the cause may be gone by now.
func (a *app) failingNotes(table *report.Table, q queues.Queue) {
	table.Notef("Failures: %s.", q.Failing)
	if q.LastError != nil {
		table.Notef("The last failure was at %s.", report.Time(q.LastError.Last))
	}
	for _, note := range health.AfterFailures(q) {
		table.Notef("%s", note)
	}
	if q.State == dlq.Runs {
		table.Notef("If the cause persists, and its work should wait, pause %s: %s", health.ConsumerOf(q), advice.Pause.With(q.Consumer).Why())
	}
}

// laneNotes print the messages that wait behind an earlier one, and what each lane waits for.
func (a *app) laneNotes(table *report.Table, q queues.Queue) {
	r := q.Retries
	if r.Behind > 0 || q.Stored.Age >= time.Minute {
		table.Notef("WAITING includes messages in the database that are due, or behind an earlier message of their lane. "+
			"The oldest has waited for %s.",
			q.Stored.Age.Round(time.Second))
	}
	if r.Behind == 0 {
		return
	}

	table.Notef("Waiting behind earlier messages of their lanes: %s.", queues.AtLeast(r.Behind, "message", r.Partial))
	for _, lane := range r.Groups {
		behind := queues.AtLeast(lane.Behind, "message", r.Partial)
		if lane.Letter != 0 {
			table.Notef("Lane %q: %s behind dead letter %d, until you redrive or discard it.", lane.Group, behind, lane.Letter)
			continue
		}

		state := q.HeldFront()
		if !lane.Due.IsZero() {
			state = "due at " + report.Time(lane.Due)
		}
		table.Notef("Lane %q: %s behind %q, %s.", lane.Group, behind, lane.Key, state)
	}
}

// letterNotes say what one table has of a queue.
func (a *app) letterNotes(table *report.Table, s queues.Share) {
	if s.In != "" {
		table.Notef("In the table of %s: %s", s.In, advice.Plural(s.Letters, "dead letter"))
	}
	last := "the last one"
	if s.Uncollected() > 0 {
		last = "the last collected one"
	}
	text := s.Top.Error
	share := advice.Plural(s.Top.Count, "letter")
	if s.Top.Count > 1 { // they have different keys, and can have different numbers, such as 503 and 504
		text = errortext.Failure(text).WithoutClaim()
		share += " with similar errors, the newest"
	}
	table.Notef("Dead letters: the first failed at %s, %s at %s. Most frequent cause (%s): %s",
		report.Time(s.DyingSince), last, report.Time(s.LastDeath), share, views.ShortCause(a.App, s.Top.Reason, text))
	table.Notef("Next: %s", advice.DLQShow.ID(system.Ref(s.In, s.Top.Example)))
	if s.Parked > 0 {
		table.Notef("Parked: %s, which redrives leave out. When the cause is fixed:", advice.Plural(s.Parked, "dead letter"))
		table.Notef("%s", advice.DLQReopen.Flag("--queue", s.Top.Queue).Flag("--state", "parked").Why())
	}
}
