package redrive

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/time/rate"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/format/redriverow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// maxBytes limits the bodies in memory.
	maxBytes = 16 << 20
	// storeTimeout limits what must be stored also if the context of the run has ended.
	storeTimeout = 10 * time.Second
	// cameBackLimit letters in a row that came back pause a run.
	cameBackLimit = 20
	// cameBackEvery is how often the run looks for them.
	cameBackEvery = 300 * time.Millisecond
)

// Runner is one process that works on a run.
type Runner struct {
	l      *Sender
	pub    broker.Publisher
	Config Config
	owner  redriverow.Owner // of its leases
	Run    Run
	last   int64 // the run has looked at its letters up to this one
	newest int64 // that it has looked at. After a pause, last is 0, and it sends those that came back first
	bound  int64 // the newest letter when the run began. It does not look at later ones, so that it ends

	age    time.Duration // of the run, when this process began to work on it
	begun  time.Time     // when that was
	pace   *rate.Limiter // nil without a rate
	looked time.Time     // when it looked for letters that came back

	atInboxes beginnings // of the run; only for AsNew

	step  int     // letters that a ramp sends before the next proof
	trial []int64 // those of this step that were sent

	provedAt      time.Time // when this process last began to prove its lease for a publish
	cancelledLive bool      // the run was cancelled while a process had its lease

	unanswered error // of the last publish that left a letter in Sending
	warnedHost bool  // see warnHiddenHost
}

// drive works until the run is done or cannot continue.
func (r *Runner) drive(ctx context.Context) (run Run, err error) {
	err = errors.New("the process that worked on it failed")
	defer func() { // also if the publisher panics
		err = r.end(ctx, err)
		run = r.Run
	}()
	if err = r.work(ctx); errors.Is(err, ErrPaused) {
		r.last = 0 // Resume sends those that came back again
	}
	return run, err
}

func (r *Runner) work(ctx context.Context) error {
	limited := *r.l
	limited.Table = new(*r.l.Table)
	limited.DB = r.l.DB.WithTimeout(max(sqldb.ServiceTimeout, r.Config.Lease)) // a filter can scan millions of letters
	r.l = &limited

	r.begun = time.Now()
	if r.Config.Rate > 0 {
		r.pace = rate.NewLimiter(rate.Limit(r.Config.Rate), r.batchSize())
		r.pace.ReserveN(r.begun, r.pace.Burst()) // the wait follows each batch
	}
	if r.Config.AsNew {
		began, err := r.l.beginnings(ctx, r.age)
		if err != nil {
			return err
		}
		r.atInboxes = began
	}
	if r.Config.Progress != nil {
		r.Config.Progress(r.Run)
	}
	if r.Config.Ramp {
		stop, err := r.ramp(ctx)
		defer stop()
		if err != nil {
			return err
		}
	}
	if err := r.resend(ctx); err != nil { // an earlier process of this run may have left some
		return err
	}
	for more := true; more; {
		if r.Config.Ramp && len(r.trial) >= r.step {
			if err := r.prove(ctx); err != nil {
				return err
			}
		}
		size := r.size()
		if size <= 0 {
			break
		}
		page, last, left, err := r.next(ctx, size)
		if err != nil {
			return err
		}
		if err := r.batch(ctx, page, last); err != nil {
			return err
		}
		r.last, r.newest, more = last, max(r.newest, last), left
	}
	return r.conclude(ctx)
}

// conclude returns nil if the run is done. It is not while it has letters in Sending.
func (r *Runner) conclude(ctx context.Context) (err error) {
	if r.Config.Ramp {
		err = r.proveLast(ctx)
	} else if r.unanswered != nil { // an outage may have begun in the middle of a batch
		err = r.resend(ctx)
	}
	if err != nil {
		return err
	}

	left, err := query.Count(ctx, r.l.Table, query.Filter{Run: r.Run.ID, States: []dead.State{dead.Sending}})
	if left > 0 {
		return r.unconfirmed()
	}
	return err
}

// resend sends the letters that this run has left in Sending.
func (r *Runner) resend(ctx context.Context) error {
	r.Run.Unconfirmed = 0
	for more, after := true, int64(0); more; {
		page, left, err := r.l.readBatch(ctx, store.WithoutMessage, " WHERE state = ? AND run_id = ? AND id > ? ORDER BY id",
			[]any{dead.Sending, r.Run.ID, after}, r.batchSize(), neighbours)
		if err != nil {
			return err
		}
		more = left
		if len(page) > 0 {
			after = page[len(page)-1].ID
		}
		if err := r.batch(ctx, page, r.last); err != nil {
			return err
		}
	}
	return nil
}

// next reads a batch of about size letters. The run has then looked at its letters up to last.
func (r *Runner) next(ctx context.Context, size int) (page []*dead.Letter, last int64, more bool, err error) {
	f, end := r.Config.chosen(), r.bound
	again := r.last < r.newest
	if again { // the filter may not match them any more
		f, end = query.Filter{Run: r.Run.ID, States: []dead.State{dead.Waiting}}, r.newest
	}
	f = later(f, r.age+time.Since(r.begun))
	where, args := query.Where(f, dead.Waiting, dead.Sending)
	extra := neighbours
	if f.Limit > 0 {
		extra = min(extra, f.Limit-int(r.Run.Looked)-size)
	}
	// Letters of other queues may have come back since, and belong to another run.
	page, more, err = r.l.readBatch(ctx, query.Needs(f), where+" AND id > ? AND id <= ? AND queue IN ? ORDER BY id",
		append(args, r.last, end, append([]string{""}, r.Run.Queues...)), size, extra)
	if err != nil {
		return nil, 0, false, err
	}
	last = r.last
	if len(page) > 0 {
		last = page[len(page)-1].ID
	}
	if again && !more {
		last, more = end, true
	}
	page, err = query.Matching(ctx, r.l.Table, f, page)
	return page, last, more, err
}

// later returns the filter of a run that began so long ago. Its ages count from that moment.
func later(f query.Filter, elapsed time.Duration) query.Filter {
	for _, age := range []*time.Duration{&f.MinAge, &f.MaxAge} {
		if *age > 0 && f.AsOf.IsZero() {
			*age += elapsed
		}
	}

	return f
}

// batchSize is, with a rate, what a quarter of a second allows.
func (r *Runner) batchSize() int {
	if r.Config.Rate > 0 {
		return min(r.Config.Batch, max(1, r.Config.Rate/4))
	}

	return r.Config.Batch
}

// keepRate waits after so many letters were sent. However long the run has stood still, it gains only one batch.
func (r *Runner) keepRate(ctx context.Context, sent int) error {
	if r.pace == nil {
		return nil
	}

	var wait time.Duration
	for range sent { // the letters of one lane can exceed the burst
		wait = r.pace.Reserve().Delay()
	}

	return backoff.Sleep(ctx, wait)
}

// size of the next batch.
func (r *Runner) size() int {
	n := r.batchSize()
	if r.Config.Ramp {
		n = min(n, r.step-len(r.trial))
	}
	if limit := r.Config.Filter.Limit; limit > 0 && r.last == r.newest {
		n = min(n, limit-int(r.Run.Looked))
	}
	return n
}

// Fit returns as many letters as fit into memory, and whether there may be more.
func Fit(page []*dead.Letter, size int) (_ []*dead.Letter, more bool) {
	bytes := int64(0)
	for i, l := range page {
		if bytes += l.Size; i > 0 && bytes > maxBytes {
			return page[:i], true
		}
	}
	return page, len(page) == size
}

// batch judges letters and sends those that may be sent. Then it waits as the rate demands. The
// run has then looked at its letters up to last.
func (r *Runner) batch(ctx context.Context, page []*dead.Letter, last int64) error {
	if len(page) == 0 {
		return context.Cause(ctx)
	}
	judged, err := r.l.judgeFor(ctx, r.Config, page, r.atInboxes)
	if err != nil {
		return err
	}
	r.provedAt = wallClock()
	items, err := r.begin(ctx, page, judged, last)
	if err != nil {
		return err
	}
	for _, it := range items {
		r.trial = append(r.trial, it.ID)
	}
	if err := r.send(ctx, items); err != nil {
		return err
	}
	if r.Config.Progress != nil {
		r.Config.Progress(r.Run)
	}
	if err := r.keepRate(ctx, len(items)); err != nil {
		return err
	}
	if err := context.Cause(ctx); err != nil || r.Config.KeepGoing || r.Config.Ramp || time.Since(r.looked) < cameBackEvery {
		return err
	}
	r.looked = time.Now()
	failing, err := r.failing(ctx)
	if failing {
		err = fmt.Errorf("%d letters in a row came back: %w", cameBackLimit, ErrPaused)
	}
	return err
}

// failing reports whether the last letters that had a result all came back.
func (r *Runner) failing(ctx context.Context) (bool, error) {
	back, err := r.l.Page(ctx, store.WithoutMessage, " WHERE run_id = ? AND state = ? AND id <= ? ORDER BY id DESC LIMIT ?", []any{r.Run.ID, dead.Waiting, r.last, cameBackLimit})
	if err != nil || len(back) < cameBackLimit {
		return false, err
	}
	between, err := r.l.Page(ctx, store.WithoutMessage, " WHERE run_id = ? AND state = ? AND id > ? AND id < ? ORDER BY id DESC LIMIT ?",
		[]any{r.Run.ID, dead.Sent, back[cameBackLimit-1].ID, back[0].ID, store.PageSize})
	if err != nil {
		return false, err
	}
	judged, err := verdict.Judgements(ctx, r.l.Table, between)
	for _, j := range judged {
		if j.Verdict == verdict.Processed {
			return false, nil
		}
	}
	return err == nil, err
}

// begin resolves, parks and marks letters in one transaction, and returns those to publish. It
// also stores that the run has looked at them, so that a resumed run counts none twice.
func (r *Runner) begin(ctx context.Context, page []*dead.Letter, judged []verdict.Judgement, last int64) (items []*item, err error) {
	counts, fates, before, newest := r.Run.Counts, r.Run.Fates, r.last, r.newest
	err = r.l.Write(ctx, func(q *store.Tx) error {
		items, r.Run.Counts, r.Run.Fates, r.last, r.newest = nil, counts.clone(), fates, last, max(newest, last)
		if err := r.keep(q); err != nil {
			return err
		}
		locked := q.Lock(page)
		var events []store.Event
		ids := make(map[dead.State][]int64)
		var givenUp []int64 // that this run has sent
		for i, l := range page {
			s := r.Config.decideAsPlanned(l, judged[i])
			if store.HasChanged(l, locked[l.ID]) { // what was decided may be wrong now
				s.do = stay
			}
			if last > newest {
				r.Run.add(s)
			}
			if s.do == stay {
				continue
			}
			e := store.Event{Letter: l.ID, Run: r.Run.ID, Who: r.Config.Note.Who, Why: r.Config.Note.Why, Text: s.why}
			again := l.Run == r.Run.ID && l.State == dead.Waiting // it came back
			if again && s.do != resolve {
				r.Run.Sent--
				r.Run.Back--
			}
			switch s.do {
			case resolve:
				e.What, e.State = "resolved", dead.Resolved
			case park:
				e.What, e.State = "parked", dead.Parked
				if again {
					r.Run.Parked++
					givenUp = append(givenUp, l.ID)
				}
			case send:
				if s.asNew {
					s.given += newSuffix(q, l)
				}
				if s.given != "" && s.given == ownKey(l) {
					l, s.given = keyForSending(q, l, judged[i])
				}
				verdict.RecordSending(q, judged[i], s.given)
				e.What, e.State, e.Text = "sending", dead.Sending, redriverow.SendingNote(string(s.verdict), s.given)
				items = append(items, &item{Letter: l, step: s})
			}
			ids[e.State] = append(ids[e.State], l.ID)
			events = append(events, e)
		}
		q.Close(dead.Parked, ids[dead.Parked])
		q.Close(dead.Resolved, ids[dead.Resolved])
		q.Close(dead.Sending, ids[dead.Sending], store.Set("run_id", r.Run.ID), store.Set("sent_key", ""))
		if len(givenUp) > 0 { // each letter counts once
			q.Exec("UPDATE sekali_dead_letters SET run_id = '' WHERE id IN ?", givenUp)
		}
		for _, it := range items {
			if it.given != "" {
				q.Update(it.ID, []store.Field{store.Set("sent_key", it.given), store.Set("sent_at", it.judgedAt)})
			}
		}
		q.Log(events...)
		return r.save(q)
	})
	if err != nil {
		r.Run.Counts, r.Run.Fates, r.last, r.newest = counts, fates, before, newest
	}
	return items, err
}

// end stores why the run ended, and frees its queues.
func (r *Runner) end(ctx context.Context, cause error) error {
	r.Run.State, r.Run.Reason = Done, ""
	if cause != nil {
		r.Run.State, r.Run.Reason = Paused, dead.ErrorText(cause.Error())
	} else {
		r.Run.LeftOut = max(0, r.Config.Planned-r.Run.Looked)
	}
	if errors.Is(ctx.Err(), context.Canceled) && (errors.Is(cause, context.Canceled) || errors.Is(cause, context.Cause(ctx))) {
		r.Run.Reason = dead.ErrorText(context.Cause(ctx).Error()) // wherever it was interrupted
	}
	passOn := r.Run.Delegated && cause != nil && ctx.Err() != nil && !errors.Is(cause, ErrPaused) // the instance stops
	if passOn {
		r.Run.State, r.Run.Reason = Running, ""
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	err := r.l.Write(ctx, func(q *store.Tx) error {
		if err := r.keep(q); err != nil {
			return err
		}
		if passOn {
			r.offer(q)
			return r.save(q)
		}
		q.Exec("DELETE FROM sekali_run_leases WHERE run_id = ?", r.Run.ID)
		if err := EndOvertakenRuns(q, r.Run.Queues); err != nil {
			return err
		}
		r.Run.count(q)
		return r.save(q)
	})
	if err == nil {
		return cause
	}
	if run, rerr := r.l.Run(ctx, r.Run.ID); rerr == nil {
		if r.Run = run; run.State == Cancelled {
			return ErrCancelled
		}
	}
	if errors.Is(cause, err) {
		return cause
	}
	return errors.Join(cause, err)
}
