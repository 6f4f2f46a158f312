package sim

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// The operator of a drill knows what recover prints, the services' tables, and the provider's charges.

var (
	printedSQL  = regexp.MustCompile(`run this in (\w+),.*?: (.*;)`)
	printedSkip = regexp.MustCompile(`--skip (lost|overtaken)`)
)

// advanceSequences runs the SQL that recover has printed.
func (d *drill) advanceSequences() {
	for _, match := range printedSQL.FindAllStringSubmatch(strings.Join(d.report.warnings, "\n"), -1) {
		i := slices.IndexFunc(d.deployments, func(s *deployment) bool { return s.config.Name == match[1] })
		for statement := range strings.SplitSeq(match[2], "; ") {
			d.deployments[i].db.direct(statement)
		}
	}
}

// placeNewOrders returns when the orders have settled.
func (d *drill) placeNewOrders(n int) {
	for range n {
		id := fmt.Sprintf("n%02d", len(d.newOrders))
		d.newOrders = append(d.newOrders, id)
		d.startCustomer(id, d.rand("new order").upTo(time.Second))
	}
	d.settle(time.Second)
}

// followSteps does what recover prints, and runs it again, until its exit status is 0.
func (d *drill) followSteps() {
	const mostRuns = 12

	for runs := 0; d.recoverErr != nil && !d.failed(); runs++ {
		if runs == mostRuns {
			d.failf("the printed steps never end: %v", d.recoverErr)
			return
		}

		decided := d.work("calls list", d.resolveByContent) || d.work("outbox list", d.decideWithheld) ||
			d.work("dlq kinds", d.decideLetters)
		if !decided {
			for _, match := range printedSkip.FindAllStringSubmatch(d.report.steps[len(d.report.steps)-1], -1) {
				d.skip = append(d.skip, match[1])
			}
			d.releases = true
		}
		d.settle(time.Second)
		d.report.problems = nil
		d.runRecover(nil)
	}
}

// work calls decide for each service for which a problem names a command. It reports whether there was one.
func (d *drill) work(command string, decide func(in *instance, service string)) (named bool) {
	for _, s := range d.deployments {
		if name := s.config.Name; d.report.pointsTo(list{service: "--in " + name, commands: []string{command}}) {
			decide(s.anyInstance(d.rand("operator")), name)
			named = true
		}
	}

	return named
}

// resolveByContent asks the provider for the order of each uncertain call. Like the CLI, it then sends the call's letters.
func (d *drill) resolveByContent(in *instance, service string) {
	ctx, app := in.ctx, in.app
	for _, call := range must(app.Calls().List(ctx, calls.Filter{State: "uncertain"})) {
		d.sleep(max(0, time.Until(call.Until)))
		letter := in.letters(dlq.Filter{Consumer: call.Consumer, Key: call.Key}, dlq.OldestFirst)[0]

		id := orderOf(must(app.Letters().Get(ctx, letter.ID)).Message.Body)
		if d.provider.charged(id, 0) {
			check(app.Calls().ResolveMade(ctx, call.ID, must(json.Marshal(receipt{id})), note))
		} else {
			check(app.Calls().ResolveNotMade(ctx, call.ID, note))
		}
		d.redrive(in, service, letter.ID)
	}
}

func (d *drill) redrive(in *instance, service string, letter int64) {
	config := dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{letter}}, Note: note, AcceptUnknown: true}
	run, err := in.app.Letters().Redrive(in.ctx, d.broker.connect(in.process, service).ToQueues(), config)
	d.tracef("operator", "REDRIVE of letter %d, %+v: %v", letter, run.Counts, err)
}

// entryOf has the entry that shows the effect of a message in a queue, or in another service's topic.
var entryOf = map[string]string{
	"billing.placed": "invoiced", "billing.confirmed": "accepted", "billing.reserve": "reserved",
	"billing.charge": "paid", "billing.paid": "paid", "billing.overdue": "overdue",
	"billing.booked": "filed", "booked": "filed", "shop.paid": "shipped", "paid": "shipped",
	"ledger.invoiced": "booked", "invoiced": "booked", "ledger.reminded": "fined", "reminded": "fined",
}

// shouldSend looks in the consumer's tables. The operator sends one message for each missing entry of an order that the
// shop has.
func (d *drill) shouldSend(to string, body []byte) bool {
	id := orderOf(body)
	entry := [2]string{entryOf[to], id}
	if entry[0] == "" {
		d.failf("the operator does not know %q", to)
	}

	now := d.readBooks()[id]
	send := now.has("placed") && !now.has(entry[0]) && !slices.Contains(d.resent, entry)
	if send {
		d.resent = append(d.resent, entry)
	}
	d.tracef("operator", "DECIDE %s for %s: send %t", id, to, send)

	return send
}

func (d *drill) decideWithheld(in *instance, _ string) {
	box := in.app.Outbox()
	for _, row := range must(box.Aside(in.ctx, 0, 1000)) {
		if d.shouldSend(row.Topic, row.Message.Payload) {
			check(box.Retry(in.ctx, note, row.ID))
			d.settle(0) // it may cause the entry of the next row
		} else {
			check(box.Discard(in.ctx, note, row.ID))
		}
	}
}

func (d *drill) decideLetters(in *instance, service string) {
	letters := in.app.Letters()
	for _, letter := range in.letters(dlq.Filter{States: []dlq.State{dlq.Waiting}}, dlq.OldestFirst) {
		if d.shouldSend(letter.Consumer, must(letters.Get(in.ctx, letter.ID)).Message.Body) {
			d.redrive(in, service, letter.ID)
		} else {
			must(letters.Discard(in.ctx, dlq.Filter{IDs: []int64{letter.ID}}, note))
		}
	}
}
