package contract

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

const maxAttempts = 3

// job is the body of all messages.
type job struct {
	ID     string `json:"id"`
	Group  string `json:"group,omitempty"`
	Number int    `json:"number,omitempty"`
	// Type is also sent in typeHeader. Only the scenarios of a deploy set it.
	Type string `json:"type,omitempty"`
	// Fails is the number of attempts that fail. From maxAttempts on, the job is broken until it is fixed.
	Fails int `json:"fails,omitempty"`
	// Permanent makes the first failure the last.
	Permanent bool `json:"permanent,omitempty"`
	// Postponed makes each attempt ask for a retry in an hour.
	Postponed bool `json:"postponed,omitempty"`
	// Slow lets a trap hold this job alone.
	Slow bool `json:"slow,omitempty"`
	// After is the ID of another job. Until that has taken effect, this job is early, and asks for a run after Poll.
	After string        `json:"after,omitempty"`
	Poll  time.Duration `json:"poll,omitempty"`

	// Amount is paid into the account of the Group. A negative one is a withdrawal, which is refused without funds.
	Amount int `json:"amount,omitempty"`
	// To is the account that gets a withdrawal.
	To string `json:"to,omitempty"`
	// Refusal is how a withdrawal without funds ends.
	Refusal refusal `json:"refusal,omitempty"`
	// Lingers leaves time between the read of the account and its write, so that jobs that run side by side overlap.
	Lingers bool `json:"lingers,omitempty"`
	// Padding makes the message large.
	Padding string `json:"padding,omitempty"`
}

func (j job) broken() bool { return j.Fails >= maxAttempts }

var (
	jobs    = service.Topic[job]{Name: "jobs"}
	done    = service.Topic[job]{Name: "jobs.done"}
	changes = service.Topic[job]{Name: "changes"}
	changed = service.Topic[job]{Name: "changes.done", Group: func(j job) string { return j.Group }}
	early   = service.Topic[job]{Name: "early"}
	charges = service.Topic[job]{Name: "charges"}
	charged = service.Topic[job]{Name: "charges.done"}
	lines   = service.Topic[job]{Name: "lines"}
	audits  = service.Topic[job]{Name: "audits"}   // only the name of a handler
	credits = service.Topic[job]{Name: "deposits"} // only the name of a handler
	paid    = service.Topic[job]{Name: "orders", Type: "paid"}
	voided  = service.Topic[job]{Name: "orders", Type: "voided"}
)

// handlersOf adds the handlers of a service.
var handlersOf = map[string]func(p *program){
	"bank":  (*program).bank,
	"till":  (*program).bank, // see settings.Split
	"storm": (*program).pipelines,
	"shop": func(p *program) {
		p.pipelines()
		p.record(paid, voided, charged)
		service.HandleCall(p.app, charges, charged, charge, calls.Config{Timeout: 3 * time.Second}, service.Options{})
		service.HandleBatch(p.app, lines, p.batch, service.Options{})
	},
	"audit": func(p *program) { p.record(jobs, early) },
}

func (p *program) pipelines() {
	ordered := service.Options{Order: &order.Config{}}
	service.Handle(p.app, jobs, p.work(jobs, done), p.withPassing(service.Options{}))
	service.Handle(p.app, changes, p.work(changes, changed), ordered)
	service.Handle(p.app, changed, func(ctx context.Context, j job) error { return p.write(ctx, changed, j) }, ordered)
	p.record(done)
}

// record adds handlers that never fail.
func (p *program) record(topics ...service.Topic[job]) {
	for _, topic := range topics {
		service.Handle(p.app, topic, func(ctx context.Context, j job) error { return p.write(ctx, topic, j) }, service.Options{})
	}
}

// work writes and publishes before it fails, so that a missing rollback shows.
func (p *program) work(topic, next service.Topic[job]) func(context.Context, job) error {
	return func(ctx context.Context, j job) error {
		balance, err := p.book(ctx, j)
		if err != nil {
			return err
		}
		if err := errors.Join(p.writeBalance(ctx, topic, j, balance), p.emit(ctx, next, j)); err != nil {
			return err
		}
		p.reach(beforeCommit)
		if j.Slow {
			p.reach(inSlowJob)
		}

		return p.failure(ctx, j)
	}
}

func (p *program) failure(ctx context.Context, j job) error {
	if j.After != "" {
		return p.notYetIfEarly(ctx, j)
	}
	if j.broken() {
		var fixed bool
		if err := p.db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM fixed)").Scan(&fixed); err != nil || fixed {
			return err
		}
	}

	switch {
	case j.Postponed:
		return inbox.RetryAfter(errors.New("the warehouse opens later"), time.Hour)
	case j.Permanent:
		return inbox.Permanent(errors.New("the price is missing"))
	case j.broken(), p.attempt(ctx, j) <= j.Fails:
		return errors.New("the warehouse is closed")
	}

	return nil
}

// polled is what an instance prints for each run of an early job, before the time in microseconds.
const polled = "polled"

// notYetIfEarly returns nil if the job's predecessor has taken effect.
func (p *program) notYetIfEarly(ctx context.Context, j job) error {
	var found int
	query := p.Store.bind("SELECT count(*) FROM effects WHERE handler = $1 AND id = $2")
	if err := p.db.QueryRowContext(ctx, query, jobs.Name, j.After).Scan(&found); err != nil {
		return err
	}
	if found > 0 {
		p.reach(afterWait)
		return nil
	}

	fmt.Println(polled, time.Now().UnixMicro())
	p.reach(whileEarly)

	return notYet(fmt.Errorf("%s has not come", j.After), j.Poll)
}

// cancellation is what the failure handler books in place of a job. It pays a fee, so the balance shows a second one.
func cancellation(j job) job {
	return job{ID: "no-" + j.ID, Group: j.Group, Amount: 1, Slow: true}
}

// cancel is the failure handler of the jobs.
func (p *program) cancel(ctx context.Context, j job, _ error) error {
	return p.work(jobs, done)(ctx, cancellation(j))
}

// attempt returns the number of a job's run. Behind a plain PoisonQueue, only Retry repeats a failed run, and all its tries
// are one attempt to Sekali. So there it counts its own calls.
func (p *program) attempt(ctx context.Context, j job) int {
	if p.Wiring != withPoisonQueue {
		return inbox.Attempt(ctx)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.tries[j.ID]++

	return p.tries[j.ID]
}

// batch writes the size of the batch as the number of each job.
func (p *program) batch(ctx context.Context, all []job) error {
	failures := inbox.Failures{}
	for i, j := range all {
		j.Number = len(all)
		if err := p.write(ctx, lines, j); err != nil {
			return err
		}
		failures[i] = p.failure(ctx, j)
	}

	return failures
}

func charge(_ context.Context, j job) (job, error) {
	fmt.Println("called", j.ID)
	if j.broken() {
		return job{}, calls.NotMade(errors.New("the bank is closed"))
	}

	return job{ID: "receipt of " + j.ID}, nil
}

func (p *program) write(ctx context.Context, topic service.Topic[job], j job) error {
	return p.writeBalance(ctx, topic, j, 0)
}

func (p *program) writeBalance(ctx context.Context, topic service.Topic[job], j job, balance int) error {
	handler := topic.Name
	if topic.Type != "" {
		handler = topic.Type
	}

	_, err := p.db.ExecContext(ctx, p.Store.bind(
		"INSERT INTO effects (handler, id, grp, number, attempt, tenant, balance) VALUES ($1, $2, $3, $4, $5, $6, $7)"),
		handler, j.ID, j.Group, j.Number, inbox.Attempt(ctx), service.Header(ctx, "Tenant"), balance)

	return err
}
