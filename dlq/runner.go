package dlq

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/time/rate"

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

// runner is one process that works on a run.
type runner struct {
	l      *Letters
	pub    broker.Publisher
	config RedriveConfig
	owner  redriverow.Owner // of its leases
	run    Run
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
func (r *runner) drive(ctx context.Context) (run Run, err error) {
	err = errors.New("the process that worked on it failed")
	defer func() { // also if the publisher panics
		err = r.end(ctx, err)
		run = r.run
	}()
	if err = r.work(ctx); errors.Is(err, ErrPaused) {
		r.last = 0 // Resume sends those that came back again
	}
	return run, err
}

func (r *runner) work(ctx context.Context) error {
	limited := *r.l
	limited.db = r.l.db.WithTimeout(max(sqldb.ServiceTimeout, r.config.Lease)) // a filter can scan millions of letters
	r.l = &limited

	r.begun = time.Now()
	if r.config.Rate > 0 {
		r.pace = rate.NewLimiter(rate.Limit(r.config.Rate), r.batchSize())
		r.pace.ReserveN(r.begun, r.pace.Burst()) // the wait follows each batch
	}
	if r.config.AsNew {
		began, err := r.l.beginnings(ctx, r.age)
		if err != nil {
			return err
		}
		r.atInboxes = began
	}
	if r.config.Progress != nil {
		r.config.Progress(r.run)
	}
	if r.config.Ramp {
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
		if r.config.Ramp && len(r.trial) >= r.step {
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
func (r *runner) conclude(ctx context.Context) (err error) {
	if r.config.Ramp {
		err = r.proveLast(ctx)
	} else if r.unanswered != nil { // an outage may have begun in the middle of a batch
		err = r.resend(ctx)
	}
	if err != nil {
		return err
	}

	left, err := r.l.Count(ctx, Filter{Run: r.run.ID, States: []State{Sending}})
	if left > 0 {
		return r.unconfirmed()
	}
	return err
}

// resend sends the letters that this run has left in Sending.
func (r *runner) resend(ctx context.Context) error {
	r.run.Unconfirmed = 0
	for more, after := true, int64(0); more; {
		page, left, err := r.l.readBatch(ctx, withoutMessage, " WHERE state = ? AND run_id = ? AND id > ? ORDER BY id",
			[]any{Sending, r.run.ID, after}, r.batchSize(), neighbours)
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
func (r *runner) next(ctx context.Context, size int) (page []*Letter, last int64, more bool, err error) {
	f, end := r.config.chosen(), r.bound
	again := r.last < r.newest
	if again { // the filter may not match them any more
		f, end = Filter{Run: r.run.ID, States: []State{Waiting}}, r.newest
	}
	f = f.later(r.age + time.Since(r.begun))
	where, args := f.where(Waiting, Sending)
	extra := neighbours
	if f.Limit > 0 {
		extra = min(extra, f.Limit-int(r.run.Looked)-size)
	}
	// Letters of other queues may have come back since, and belong to another run.
	page, more, err = r.l.readBatch(ctx, f.needs(), where+" AND id > ? AND id <= ? AND queue IN ? ORDER BY id",
		append(args, r.last, end, append([]string{""}, r.run.Queues...)), size, extra)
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
	page, err = r.l.matching(ctx, f, page)
	return page, last, more, err
}

// later returns the filter of a run that began so long ago. Its ages count from that moment.
func (f Filter) later(elapsed time.Duration) Filter {
	for _, age := range []*time.Duration{&f.MinAge, &f.MaxAge} {
		if *age > 0 && f.AsOf.IsZero() {
			*age += elapsed
		}
	}

	return f
}

// batchSize is, with a rate, what a quarter of a second allows.
func (r *runner) batchSize() int {
	if r.config.Rate > 0 {
		return min(r.config.Batch, max(1, r.config.Rate/4))
	}

	return r.config.Batch
}

// keepRate waits after so many letters were sent. However long the run has stood still, it gains only one batch.
func (r *runner) keepRate(ctx context.Context, sent int) error {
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
func (r *runner) size() int {
	n := r.batchSize()
	if r.config.Ramp {
		n = min(n, r.step-len(r.trial))
	}
	if limit := r.config.Filter.Limit; limit > 0 && r.last == r.newest {
		n = min(n, limit-int(r.run.Looked))
	}
	return n
}

// fit returns as many letters as fit into memory, and whether there may be more.
func fit(page []*Letter, size int) (_ []*Letter, more bool) {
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
func (r *runner) batch(ctx context.Context, page []*Letter, last int64) error {
	if len(page) == 0 {
		return context.Cause(ctx)
	}
	judged, err := r.l.judgeFor(ctx, r.config, page, r.atInboxes)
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
	if r.config.Progress != nil {
		r.config.Progress(r.run)
	}
	if err := r.keepRate(ctx, len(items)); err != nil {
		return err
	}
	if err := context.Cause(ctx); err != nil || r.config.KeepGoing || r.config.Ramp || time.Since(r.looked) < cameBackEvery {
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
func (r *runner) failing(ctx context.Context) (bool, error) {
	back, err := r.l.page(ctx, withoutMessage, " WHERE run_id = ? AND state = ? AND id <= ? ORDER BY id DESC LIMIT ?", []any{r.run.ID, Waiting, r.last, cameBackLimit})
	if err != nil || len(back) < cameBackLimit {
		return false, err
	}
	between, err := r.l.page(ctx, withoutMessage, " WHERE run_id = ? AND state = ? AND id > ? AND id < ? ORDER BY id DESC LIMIT ?",
		[]any{r.run.ID, Sent, back[cameBackLimit-1].ID, back[0].ID, pageSize})
	if err != nil {
		return false, err
	}
	judged, err := r.l.judge(ctx, between)
	for _, j := range judged {
		if j.Verdict == Processed {
			return false, nil
		}
	}
	return err == nil, err
}

// begin resolves, parks and marks letters in one transaction, and returns those to publish. It
// also stores that the run has looked at them, so that a resumed run counts none twice.
func (r *runner) begin(ctx context.Context, page []*Letter, judged []Judgement, last int64) (items []*item, err error) {
	counts, fates, before, newest := r.run.Counts, r.run.Fates, r.last, r.newest
	err = r.l.write(ctx, func(q *tx) error {
		items, r.run.Counts, r.run.Fates, r.last, r.newest = nil, counts.clone(), fates, last, max(newest, last)
		if err := r.keep(q); err != nil {
			return err
		}
		locked := q.lock(page)
		var events []Event
		ids := make(map[State][]int64)
		var givenUp []int64 // that this run has sent
		for i, l := range page {
			s := r.config.decideAsPlanned(l, judged[i])
			if l.changed(locked[l.ID]) { // what was decided may be wrong now
				s.do = stay
			}
			if last > newest {
				r.run.add(s)
			}
			if s.do == stay {
				continue
			}
			e := Event{Letter: l.ID, Run: r.run.ID, Who: r.config.Note.Who, Why: r.config.Note.Why, Text: s.why}
			again := l.Run == r.run.ID && l.State == Waiting // it came back
			if again && s.do != resolve {
				r.run.Sent--
				r.run.Back--
			}
			switch s.do {
			case resolve:
				e.What, e.State = "resolved", Resolved
			case park:
				e.What, e.State = "parked", Parked
				if again {
					r.run.Parked++
					givenUp = append(givenUp, l.ID)
				}
			case send:
				if s.asNew {
					s.given += q.newSuffix(l)
				}
				if s.given != "" && s.given == l.ownKey() {
					l, s.given = q.keyForSending(l, judged[i])
				}
				q.recordSending(judged[i], s.given)
				e.What, e.State, e.Text = "sending", Sending, redriverow.SendingNote(string(s.verdict), s.given)
				items = append(items, &item{Letter: l, step: s})
			}
			ids[e.State] = append(ids[e.State], l.ID)
			events = append(events, e)
		}
		q.close(Parked, ids[Parked])
		q.close(Resolved, ids[Resolved])
		q.close(Sending, ids[Sending], field{"run_id", r.run.ID}, field{"sent_key", ""})
		if len(givenUp) > 0 { // each letter counts once
			q.Exec("UPDATE sekali_dead_letters SET run_id = '' WHERE id IN ?", givenUp)
		}
		for _, it := range items {
			if it.given != "" {
				q.update(it.ID, []field{{"sent_key", it.given}, {"sent_at", it.judgedAt}})
			}
		}
		q.log(events...)
		return r.save(q)
	})
	if err != nil {
		r.run.Counts, r.run.Fates, r.last, r.newest = counts, fates, before, newest
	}
	return items, err
}

// end stores why the run ended, and frees its queues.
func (r *runner) end(ctx context.Context, cause error) error {
	r.run.State, r.run.Reason = Done, ""
	if cause != nil {
		r.run.State, r.run.Reason = Paused, errorText(cause.Error())
	} else {
		r.run.LeftOut = max(0, r.config.Planned-r.run.Looked)
	}
	if errors.Is(ctx.Err(), context.Canceled) && (errors.Is(cause, context.Canceled) || errors.Is(cause, context.Cause(ctx))) {
		r.run.Reason = errorText(context.Cause(ctx).Error()) // wherever it was interrupted
	}
	passOn := r.run.Delegated && cause != nil && ctx.Err() != nil && !errors.Is(cause, ErrPaused) // the instance stops
	if passOn {
		r.run.State, r.run.Reason = Running, ""
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	err := r.l.write(ctx, func(q *tx) error {
		if err := r.keep(q); err != nil {
			return err
		}
		if passOn {
			r.offer(q)
			return r.save(q)
		}
		q.Exec("DELETE FROM sekali_run_leases WHERE run_id = ?", r.run.ID)
		if err := q.endOvertakenRuns(r.run.Queues); err != nil {
			return err
		}
		r.run.count(q)
		return r.save(q)
	})
	if err == nil {
		return cause
	}
	if run, rerr := r.l.Run(ctx, r.run.ID); rerr == nil {
		if r.run = run; run.State == Cancelled {
			return ErrCancelled
		}
	}
	if errors.Is(cause, err) {
		return cause
	}
	return errors.Join(cause, err)
}
