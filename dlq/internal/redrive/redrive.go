// Package redrive plans, begins and resumes the runs that send letters back to their queues.
package redrive

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/internal/collect"
	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/redriverow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Sender starts and continues runs. It has an Intake because a ramp collects the letters that come back.
type Sender struct {
	collect.Intake

	PublishTimeout time.Duration
}

// Config is dlq.RedriveConfig.
type Config struct {
	// Filter chooses among the letters that are Waiting, and those that an earlier run left
	// in Sending.
	Filter query.Filter
	// Note for the history of the letters. AsNew, AcceptUnknown and TrustKey require it.
	Note inbox.Note `json:"-"`
	// Rate in letters a second. A negative value means no limit. Defaults to 200.
	Rate int
	// Cap is how often a letter may come back before it is parked. Defaults to 3.
	Cap int
	// Batch is how many letters are published at once. Defaults to 500.
	Batch int
	// AsNew sends letters under a new key, even if theirs has a claim: their consumer processes
	// them again. After a restore of the database, a letter gets the same new key again. One that
	// has failed under its new key keeps that. A letter keeps its own key while that has no claim,
	// unless its call is uncertain, and it stays if an earlier letter has that key. A copy of a
	// letter that was edited or sent as new is not sent. See Plan.Repeats. Defaults to false.
	AsNew bool
	// AcceptUnknown also sends letters with the verdict Unknown. A letter without a key gets
	// the key of its consumer's present rule, or else a new one, so that copies are recognised. Defaults to false.
	AcceptUnknown bool
	// TrustKey also resolves Processed letters whose content could not be compared. Defaults
	// to false: they stay.
	TrustKey bool
	// Overridden limits AsNew, AcceptUnknown and TrustKey to these letters, while they have these verdicts. Set it to
	// Plan.Overridden if an operator has agreed to that plan. Defaults to nil: all chosen letters.
	Overridden map[verdict.Verdict][]int64 `json:",omitzero"`
	// Planned is the Plan.Looked to which an operator has agreed, for Run.LeftOut. Defaults to 0.
	Planned int64 `json:",omitempty"`
	// Remark is added to the run's entry in the audit log. Defaults to none.
	Remark string `json:"-"`
	// Ramp sends ten letters, and waits until their consumer has processed them or made dead
	// letters of them again. Then it continues in growing steps. It pauses as soon as more than
	// one in ten letters of a step came back. The first failure makes such a letter dead again.
	// Letters whose result no inbox can prove stay. If an operator has paused the consumer, the run pauses, too.
	// Defaults to false.
	Ramp bool
	// DeadLetters is subscribed to the dead letter queues during a ramp, and what it delivers is
	// collected. Defaults to nil: a collector runs elsewhere.
	DeadLetters message.Subscriber `json:"-"`
	// KeepGoing: do not pause if 20 letters in a row came back. Defaults to false.
	KeepGoing bool
	// Lease is how long the queues of a process that died stay reserved. A publisher whose errors do not say
	// whether it has sent anything is retried for half as long. Defaults to 1 min.
	Lease time.Duration
	// Progress is called when the run has begun, and after each batch, also by Plan. It must not
	// block. Defaults to nil.
	Progress func(Run) `json:"-"`
}

// maxBatch limits Batch: a statement names all letters of one.
const maxBatch = 5000

func (c Config) withDefaults() (Config, error) {
	c.Rate = cmp.Or(c.Rate, 200)
	c.Cap = cmp.Or(c.Cap, 3)
	c.Batch = cmp.Or(c.Batch, 500)
	c.Lease = cmp.Or(c.Lease, time.Minute)
	errs := []error{query.CheckChoice(c.Filter)}
	if c.Cap < 0 || c.Batch < 0 || c.Batch > maxBatch || c.Lease < 0 {
		errs = append(errs, fmt.Errorf("Cap is %d, Batch %d, Lease %s: none may be negative, and Batch not over %d", c.Cap, c.Batch, c.Lease, maxBatch))
	}
	for _, s := range c.Filter.States {
		if s != dead.Waiting && s != dead.Sending {
			errs = append(errs, fmt.Errorf("letters that are %s cannot be sent: reopen them first", s))
			break
		}
	}
	if c.hasOverride() {
		errs = append(errs, store.CheckNote(c.Note))
	}
	return c, errors.Join(errs...)
}

// Errors of runs.
var (
	ErrNoRun     = errors.New("there is no such run")
	ErrBusy      = errors.New("wait for it, or cancel it")
	ErrPaused    = errors.New(errortext.RunPaused)
	ErrCancelled = errors.New("the run was cancelled")

	errNoPublisher = errors.New("publisher is nil: pass one that confirms messages")
)

// Redrive implements dlq.Letters.Redrive.
func (l *Sender) Redrive(ctx context.Context, pub broker.Publisher, c Config) (_ Run, err error) {
	defer store.Explainf(&err, "redrive")
	c, err = c.withDefaults()
	if pub == nil {
		err = errors.Join(err, errNoPublisher)
	}
	if err != nil {
		return Run{}, err
	}
	if err := environment.CheckDecided(ctx, l.DB); err != nil {
		return Run{}, err
	}
	c.Filter.VirtualHost = cmp.Or(c.Filter.VirtualHost, port.VirtualHostOf(pub))
	r := &Runner{l: l, Config: c}
	r.Run = Run{ID: runID(), State: Running, Who: dead.Clean(c.Note.Who, dead.MaxText), Why: dead.Clean(c.Note.Why, dead.MaxText)}
	err = l.Write(ctx, func(q *store.Tx) error {
		q.One([]any{&r.bound}, "SELECT coalesce(MAX(id), 0) FROM sekali_dead_letters")
		where, args := query.Where(c.Filter, dead.Waiting, dead.Sending)
		r.Run.Queues = sqldb.Column[string](q.Tx,
			"SELECT DISTINCT queue FROM sekali_dead_letters"+where+" AND queue <> '' ORDER BY queue", args...)
		r.use(pub)
		if err := r.reserve(q); err != nil {
			return err
		}
		q.Act(c.auditEntry(r.Run.ID), 0)
		q.Exec("INSERT INTO sekali_runs (id, state, details, begun_at, changed_at) VALUES (?, ?, '', now(), now())", r.Run.ID, Running)
		return r.save(q)
	})
	if err != nil {
		return Run{}, err
	}
	return r.finish(ctx)
}

// use makes pub the publisher of the run, and names the owner of its leases.
func (r *Runner) use(pub broker.Publisher) {
	_, toService := pub.(port.Service)
	r.pub, r.owner = pub, redriverow.Owner{Process: rand.Text()}
	r.Run.Broker, r.Run.Delegated = cmp.Or(port.BrokerOf(pub), r.Run.Broker), toService && len(r.Run.Queues) > 0
	if r.Run.Delegated {
		r.owner = redriverow.Owner{Delegated: true}
	}
}

// finish works on the run, or follows the service that does.
func (r *Runner) finish(ctx context.Context) (Run, error) {
	if service, ok := r.pub.(port.Service); ok && r.Run.Delegated {
		return r.follow(ctx, service.Wait)
	}
	return r.drive(ctx)
}

// runID sorts by time and is unique, also if the tables are created anew: keys contain it.
func runID() string {
	var b [4]byte
	_, _ = rand.Read(b[:]) // never fails
	return time.Now().UTC().Format("20060102-150405") + "-" + hex.EncodeToString(b[:])
}

// ResumeConfig is what may change when a run continues. The zero value works.
type ResumeConfig struct {
	// Note says who resumes the run, and why. Defaults to the Note with which it began.
	Note inbox.Note
	// Rate in letters a second. A negative value means no limit. Defaults to the rate with which
	// the run began.
	Rate int
	// KeepGoing: do not pause if 20 letters in a row came back. Defaults to the setting with
	// which the run began.
	KeepGoing bool
	// DeadLetters for a run that began with Ramp, see Config.
	DeadLetters message.Subscriber
	// Progress is called when the run continues, and after each batch. Defaults to nil.
	Progress func(Run)
}

// Resume implements dlq.Letters.Resume.
func (l *Sender) Resume(ctx context.Context, pub broker.Publisher, id string, c ResumeConfig) (_ Run, err error) {
	defer store.Explainf(&err, "resume run %s", id)
	if pub == nil {
		return Run{}, errNoPublisher
	}
	if err := environment.CheckDecided(ctx, l.DB); err != nil {
		return Run{}, err
	}
	var r *Runner
	err = l.Write(ctx, func(q *store.Tx) error {
		runs := ReadRuns(q, " WHERE id = ? FOR UPDATE", id)
		if len(runs) == 0 {
			return ErrNoRun
		}
		r = runs[0]
		isRepeat := hasStarted(q, c.Note.ID, id)
		if isRepeat && !r.Run.Stale {
			return sqldb.ErrRepeated
		}
		if err := r.Run.checkVersion(c.Note.Version); err != nil && !isRepeat {
			return err
		}
		switch r.Run.State {
		case Cancelled:
			return ErrCancelled
		case Done:
			if strings.HasPrefix(r.Run.Reason, overtaken) {
				r.Run.count(q)
				return nil
			}
			return errors.New("it is done")
		case Running, Paused:
		}
		if host, now := r.Config.Filter.VirtualHost, port.VirtualHostOf(pub); host != "" && now != "" && host != now {
			return fmt.Errorf("it sends to virtual host %q, and this publisher to %q: connect to the first one", host, now)
		}
		attended := r.Run.Delegated && r.Run.State == Running && !r.Run.Stale
		r.l = l
		if r.use(pub); attended && r.Run.Delegated && c.Rate == 0 && !c.KeepGoing {
			return nil // there is nothing to do but to follow it
		}
		r.Config.KeepGoing, r.Config.Rate = r.Config.KeepGoing || c.KeepGoing, cmp.Or(c.Rate, r.Config.Rate)
		if r.Config.Note = c.Note; c.Note == (inbox.Note{}) {
			r.Config.Note = inbox.Note{Who: r.Run.Who, Why: r.Run.Why}
		}
		if !isRepeat {
			q.Act(&store.Action{What: actionResume, Note: r.Config.Note, Detail: "run " + id}, 0)
		}
		return r.restart(q)
	})
	if err != nil {
		return Run{}, err
	}
	if r.Run.State == Done {
		return r.Run, nil
	}
	r.Config.Progress, r.Config.DeadLetters = c.Progress, c.DeadLetters
	return r.finish(ctx)
}

// restart takes a run that has no process.
func (r *Runner) restart(q *store.Tx) error {
	if err := r.reserve(q); err != nil {
		return err
	}
	r.Run.count(q)
	r.Run.State, r.Run.Reason, r.Run.Stale, r.Run.Unconfirmed = Running, "", false, 0 // it sends those again
	return r.save(q)
}

// Plan is what a redrive would do now.
type Plan struct {
	Counts

	Queues map[string]int64 `json:"queues"` // Queues that letters would be sent to, with their number.
	// Why letters stay, with their number. The reasons are without keys, numbers and times, but names stay whole.
	Why map[string]int64 `json:"why"`
	// Repeats are the IDs of the letters that would be sent although their event can then take effect a second time. With
	// AsNew, they are processed, split or published again after a restore, or their call is uncertain.
	// Others have a Judgement.EarlierKey, or a FirstLetter and no key.
	Repeats []int64 `json:"repeats,omitempty"`
	// Moves are the edits that letters need, because their consumer reads another queue now.
	Moves []Move `json:"moves,omitempty"`
	// Overridden are the IDs of the letters that need AsNew, AcceptUnknown or TrustKey, by verdict.
	Overridden map[verdict.Verdict][]int64 `json:"-"`
}

// Plan implements dlq.Letters.Plan.
func (l *Sender) Plan(ctx context.Context, c Config) (p Plan, err error) {
	defer store.Explainf(&err, "plan a redrive")
	if c.Note == (inbox.Note{}) {
		c.Note = inbox.Note{Who: "dry run", Why: "dry run"}
	}
	if c, err = c.withDefaults(); err != nil {
		return p, err
	}
	p = Plan{Queues: map[string]int64{}, Why: map[string]int64{}, Overridden: map[verdict.Verdict][]int64{}}
	f := c.chosen()
	if len(f.States) == 0 {
		f.States = []dead.State{dead.Waiting, dead.Sending}
	}
	for page, err := range query.Pages(ctx, l.Table, f, query.OldestFirst) {
		if err != nil {
			return p, err
		}
		if f.Limit > 0 {
			page = page[:min(len(page), f.Limit-int(p.Looked))]
		}
		judged, err := l.judgeFor(ctx, c, page, nil)
		if err != nil {
			return p, err
		}
		for i, letter := range page {
			s := c.decideAsPlanned(letter, judged[i])
			p.add(s)
			p.addOverridden(c, letter, judged[i], s)
			if to := judged[i].MoveTo; to != "" {
				p.addMove(letter.Queue, to, s.do == stay && s.verdict == verdict.Unknown)
			}
			switch s.do {
			case send:
				if s.repeats {
					p.Repeats = append(p.Repeats, letter.ID)
				}
				p.Sent++
				p.Queues[letter.Queue]++
			case stay, park:
				p.Why[sharedReason(s.why, letter.Key)]++
			case resolve:
			}
		}
		if c.Progress != nil {
			c.Progress(Run{Counts: p.Counts})
		}
		if f.Limit > 0 && int(p.Looked) == f.Limit {
			break
		}
	}
	return p, nil
}

// CheckDecided returns the error with which Redrive would refuse a copy of a database.
func (l *Sender) CheckDecided(ctx context.Context) error {
	return environment.CheckDecided(ctx, l.DB)
}
