package sim

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/router/service"
)

// firstOrder is complete in every backup.
const firstOrder = "o00"

// drill restores databases under traffic, and runs "sekali recover". Its operator then follows the printed steps.
type drill struct {
	*world
	traits

	shop, billing, ledger *deployment
	provider              *provider
	job                   atomic.Pointer[instance]
	released              atomic.Bool
	losing                atomic.Bool // between the backup of billing and its restore

	orders    []string
	newOrders []string     // the orders from after the recovery
	customers atomic.Int64 // that are not done
	events    eventIndex
	atLoss    books // just before the restore

	report     recoverReport
	recoverErr error

	// These are the operator's decisions so far.
	skip     []string
	releases bool        // ordered groups may give up numbers
	resent   [][2]string // entries, by kind and order
}

func newDrill(w *world, t traits, files map[string]*storage) *drill {
	d := &drill{world: w, traits: t}
	d.provider = newProvider(w, plan{contract: contract{findAfter: 2 * time.Second}, slowCalls: 0.1})
	w.broker.onPublish = d.events.add

	deploy := func(name string, replicas int, setUp func(*instance)) *deployment {
		s := &deployment{db: newDatabase(w, name, files[name]), replicas: replicas, setUp: setUp}
		s.store.AllowLossOnPowerFailure = true
		s.config = service.Config{Name: name, Keep: 14 * service.Day, KeepSent: 7 * service.Day}
		s.config.Router.Concurrency, s.config.Router.Stack.MaxAttempts = d.concurrency, d.attempts
		s.config.Router.Stack.Delays = []time.Duration{time.Second, 3 * time.Second}
		if d.longStep && name == "billing" {
			s.config.Router.Stack.Delays = append(s.config.Router.Stack.Delays, lateRetry)
		}
		w.deploy(s)
		return s
	}
	d.shop, d.ledger = deploy("shop", 1, d.setUpShop), deploy("ledger", 1, d.setUpLedger)
	d.billing = deploy("billing", d.billings, d.setUpBilling)

	return d
}

func (d *drill) run() ending {
	d.settle(0)
	d.startJob()
	d.startCustomer(firstOrder, 0)
	d.settle(0)

	// Orders arrive before the loss, just before it, and during the recovery.
	r := seeded(d.seed, "traffic")
	for i := range pick(r, 6, 10, 14) {
		early := r.upTo(lossAfter)
		delay := pick(r, early, early, early, lossAfter-r.upTo(time.Second/5), lossAfter+r.upTo(20*time.Second))
		if d.unsent != "" { // no other message comes between that event and its confirmation
			delay += 2 * time.Second
		}
		d.startCustomer(fmt.Sprintf("o%02d", i+1), delay)
	}

	resume := d.loseData()
	d.sleep(r.upTo(time.Second, 8*time.Second) + time.Second)
	d.runRecover(resume)
	d.startCustomer("o99", r.upTo(time.Second))
	d.settle(2 * time.Second)
	if d.recoverErr == nil && d.report.asksForAnotherRun() {
		d.runRecover(nil)
	}

	end := d.judge()

	if d.recoverErr != nil {
		d.placeNewOrders(2)
		d.followSteps()
	}
	d.placeNewOrders(3)
	if d.keepsSequences && !d.failed() { // sekali status shows the calls with reused references
		d.resolveByContent(d.billing.anyInstance(r), "billing")
		d.settle(0)
	}
	d.checkPayments()

	return end
}

// loseData takes the backups, deploys the release, and restores the backups. It returns how to start each service.
func (d *drill) loseData() map[*deployment]func() {
	r, lossAt := seeded(d.seed, "loss"), time.Now().Add(lossAfter)
	backups := map[*deployment]snapshot{}
	if d.unsent != "" {
		d.awaitUnsent(lossAt)
	}
	for i, s := range d.backupOrder(r) {
		switch {
		case d.staggered:
			d.sleep(time.Duration(i) * lossAfter / 2)
		case d.unsent == "":
			d.sleep(r.upTo(time.Until(lossAt) * 2 / 3))
		}

		backups[s] = s.db.backup()
		d.tracef("scenario", "BACKUP of %s", s.config.Name)
		if s == d.billing {
			d.losing.Store(true)
			d.useUpNumbers()
		}
	}
	if d.release != (release{}) {
		d.sleep(time.Until(lossAt) - r.upTo(time.Until(lossAt)/2))
		d.tracef("scenario", "DEPLOY")
		d.released.Store(true)
		d.billing.suspend((*process).terminate)()
	}
	d.sleep(time.Until(lossAt))

	d.scheduled(databaseRestored)
	d.atLoss = d.readBooks()
	if job := d.job.Load(); job != nil && d.restores("shop") { // a recovery does not hold InTx
		job.kill()
	}
	var restores sync.WaitGroup
	resume := map[*deployment]func(){}
	for s, backup := range backups {
		resume[s] = s.suspend(func(p *process) { p.kill() })
		restores.Go(func() { s.db.restartFrom(backup) })
	}
	restores.Wait()
	d.losing.Store(false)

	return resume
}

// backupOrder returns the services that are restored, in the order of their backups.
func (d *drill) backupOrder(r *rng) []*deployment {
	first := r.intN(len(d.deployments))
	if d.staggered {
		first = slices.IndexFunc(d.deployments, func(s *deployment) bool { return s.config.Name == d.restored[0] })
	}
	all := slices.Concat(d.deployments[first:], d.deployments[:first])

	return slices.DeleteFunc(all, func(s *deployment) bool { return !d.restores(s.config.Name) })
}

// awaitUnsent places an order, and returns while its event is in the outbox, or at the deadline.
func (d *drill) awaitUnsent(deadline time.Time) {
	id := unsentOrder
	table := "sekali_outbox"
	if d.unsentIsTimer {
		id = scheduledOrder
		table = "sekali_outbox_later"
	}
	d.startCustomer(id, 0)

	i := slices.IndexFunc(d.deployments, func(s *deployment) bool { return s.config.Name == d.restored[0] })
	for countRows(d.deployments[i], table+" WHERE topic = ?", d.unsent) == 0 {
		if !d.sleep(time.Millisecond) || time.Now().After(deadline) {
			return
		}
	}
}

// useUpNumbers stands for runs that roll back, because SQLite would take their numbers back.
func (d *drill) useUpNumbers() {
	db := d.billing.db
	db.writeLock <- struct{}{}
	defer func() { <-db.writeLock }()

	for range d.rolledBack {
		db.direct("INSERT INTO numbers VALUES (NULL)")
	}
}

// runRecover follows docs/operations/recovery.md.
func (d *drill) runRecover(resume map[*deployment]func()) {
	start := func(context.Context) error {
		if resume != nil && !d.keepsSequences {
			d.advanceSequences()
		}
		for s, start := range resume {
			if s != d.shop || d.shopConsumes {
				start()
			}
		}
		return nil
	}

	d.report.world = d.world
	d.recoverErr = d.cli(func(ctx context.Context, c replay.Config, all []replay.Service) error {
		c.Logger = slog.New(&d.report)
		recovery := replay.Recovery{Restored: d.restored, Start: start, Wait: settleLimit, Skip: d.skip, Release: d.releases}
		if d.declaredByOperator {
			recovery.StableReferences = []string{"billing.charge"}
		}
		return replay.Recover(ctx, c, recovery, note, all...)
	})
	d.tracef("operator", "RECOVER: %v", d.recoverErr)

	for _, start := range resume {
		start()
	}
	d.startJob()
}

const settleLimit = 3 * time.Minute

// settle waits until nothing has been on its way for a while.
func (d *drill) settle(quiet time.Duration) {
	end, busyAt := time.Now().Add(settleLimit), time.Now()
	for d.sleep(d.rand("settle").between(time.Second/4, time.Second/2)) {
		switch err := d.underWay(); {
		case err != nil && time.Now().After(end):
			d.failf("never settles: %v", err)
			return
		case err != nil:
			busyAt = time.Now()
		case time.Since(busyAt) > quiet:
			return
		}
	}
}

// underWay returns the work that goes on without an operator, or nil.
func (d *drill) underWay() error {
	var left []error
	if customers, messages := d.customers.Load(), d.broker.backlog(); customers > 0 || messages > 0 {
		left = append(left, fmt.Errorf("%d customers wait, and the broker has %d messages", customers, messages))
	}
	for _, s := range d.deployments {
		left = append(left, s.ready())
		if n := countRows(s, "sekali_outbox") + countRows(s, "sekali_outbox_later") + countRows(s, "sekali_queued"); n > 0 {
			left = append(left, fmt.Errorf("%s has %d messages to send", s.config.Name, n))
		}
	}

	return errors.Join(left...)
}
