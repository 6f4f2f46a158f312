package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"time"
)

// These orders have an event in the outbox of a backup, see traits.unsent.
const (
	unsentOrder    = "o98"
	scheduledOrder = "o97"
)

// startCustomer places an order after a delay. Most customers confirm it when they see billing's entry confirmAfter.
func (d *drill) startCustomer(id string, delay time.Duration) {
	d.orders = append(d.orders, id)
	d.customers.Add(1)
	d.tasks.Go(func() {
		defer d.customers.Add(-1)

		r := seeded(d.seed, "customer", id)
		d.sleep(delay)
		e := event{ID: id, Account: pick(r, "a0", "a1"), Due: time.Now().Add(timerDelay).UnixMilli()}
		d.request(r, placed.Name, e)
		if r.chance(0.3) && id != unsentOrder {
			return
		}

		for range 20 {
			seen := countRows(d.billing, "entries WHERE kind = ? AND id = ?", d.confirmAfter, id) > 0
			if d.sleep(r.between(100*time.Millisecond, 600*time.Millisecond)) && seen {
				d.request(r, confirmed.Name, e)
				return
			}
		}
	})
}

// request retries until the shop has accepted the request. No one repeats a request that a restore loses.
func (d *drill) request(r *rng, request string, e event) {
	submit, byJob := pick(r, submitByHTTP, submitByOnce), d.unkeptWriter && r.chance(0.5)
	for {
		in := d.shop.anyInstance(r)
		if byJob {
			in, submit = d.job.Load(), submitByInTx
		}
		if in != nil && in.alive() && submit(in, request, e) || !d.sleep(r.between(time.Second/2, 2*time.Second)) {
			return
		}
	}
}

func submitByHTTP(in *instance, request string, e event) bool {
	req := httptest.NewRequestWithContext(in.life, http.MethodPost, "/"+request, bytes.NewReader(must(json.Marshal(e))))
	req.Header.Set("Idempotency-Key", request+e.ID)
	res := httptest.NewRecorder()
	in.handler.ServeHTTP(res, req)
	if res.Code == http.StatusInternalServerError && in.alive() {
		in.world.failf("wrong status: %s %s got 500: %s", request, e.ID, res.Body)
	}

	return res.Code == http.StatusOK && in.alive()
}

func submitByOnce(in *instance, request string, e event) bool {
	_, err := in.app.Once(in.life, request, e.ID, func(ctx context.Context) error { return in.accept(ctx, request, e) })
	return err == nil
}

func submitByInTx(in *instance, request string, e event) bool {
	return in.app.InTx(in.life, func(ctx context.Context) error { return in.accept(ctx, request, e) }) == nil
}

const jobName = "job"

// startJob starts the writer with the shop's name and database, but without KeepSent. The shop's relay sends its rows.
func (d *drill) startJob() {
	if running := d.job.Load(); !d.unkeptWriter || running != nil && running.alive() {
		return
	}

	job := &deployment{world: d.world, config: d.shop.config, store: d.shop.store, db: d.shop.db}
	job.config.KeepSent = 0
	in := must(job.open(d.newProcess(jobName)))
	context.AfterFunc(in.life, func() { in.app.Close() })
	d.job.Store(in)
}
