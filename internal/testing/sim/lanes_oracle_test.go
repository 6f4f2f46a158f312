package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

type sentTransfer struct {
	transfer

	at time.Time
}

// bankModel is what one loop would make of the valid transfers.
type bankModel struct {
	due      []sentTransfer // not committed yet, in the order of sending
	balances map[string]int64
	audited  int64 // the last row of table effects that was compared
}

// compare takes the next committed effect, whose token is the new balance.
func (b *bankModel) compare(e effect) error {
	i := slices.IndexFunc(b.due, func(t sentTransfer) bool { return t.Account == e.account })
	switch {
	case i < 0 || e.n < b.due[i].N:
		return fmt.Errorf("duplicate effect: %s", e.id)
	case e.n > b.due[i].N:
		return fmt.Errorf("out of order: %s has committed before %s", e.id, b.due[i].id())
	}

	want := b.due[i].applyTo(b.balances[e.account])
	b.balances[e.account] = want
	b.due = slices.Delete(b.due, i, i+1)
	if e.token != want {
		return fmt.Errorf("wrong balance: %d after %s, want %d", e.token, e.id, want)
	}

	return nil
}

// audit compares the new effects with the model. It returns the oldest transfer that has not committed, if any.
func (b *bank) audit() (oldest sentTransfer) {
	b.modelMu.Lock()
	defer b.modelMu.Unlock()

	for _, v := range b.service.db.direct("SELECT seq, id, token, account, n FROM effects WHERE seq > ? ORDER BY seq", b.audited) {
		b.audited = v[0].(int64)
		if err := b.compare(effect{id: v[1].(string), token: v[2].(int64), account: v[3].(string), n: v[4].(int64)}); err != nil {
			b.failf("%v", err)
		}
	}
	if len(b.due) > 0 {
		oldest = b.due[0]
	}

	return oldest
}

// maxLag is how long a transfer may wait at a consumer that has caught up.
const maxLag = time.Second

// behind returns nil if the consumer has caught up, and no lane is in the table.
func (b *bank) behind() error {
	oldest := b.audit()
	rows := countRows(b.service, "sekali_queued")
	if lag := time.Since(oldest.at); !oldest.at.IsZero() && lag > maxLag {
		return fmt.Errorf("%s has waited for %s, and the table has %d rows", oldest.id(), lag.Round(time.Second), rows)
	}
	if rows > 0 {
		return fmt.Errorf("the table has %d rows", rows)
	}

	return nil
}

// awaitLevel requires that the consumer catches up within limit, and stays level for a while. The producer goes on.
func (b *bank) awaitLevel(after string, limit, stays time.Duration) {
	began := time.Now()
	b.sleep(maxLag)
	lastBehind := time.Now()

	for !b.failed() && b.sleep(b.rand("level").between(maxLag/4, maxLag/2)) {
		switch err := b.behind(); {
		case err != nil && time.Since(began) > limit:
			b.failf("still behind %s after %s: %v", limit, after, err)
		case err != nil:
			lastBehind = time.Now()
		case time.Since(lastBehind) > stays:
			b.count(fmt.Sprintf("level after %s: within %3.0f s", after, lastBehind.Sub(began).Truncate(10*time.Second).Seconds()+10))
			return
		}
	}
}

// requireStoredLanes fails a seed that would pass without a backlog.
func (b *bank) requireStoredLanes() {
	if countRows(b.service, "sekali_queued") == 0 {
		b.failf("%s has put no lane into the table", b.plan.setback)
	}
}

// checkLoopOrder checks that the effects so far have the order of their partitions.
func (b *bank) checkLoopOrder() {
	b.broker.mu.Lock()
	defer b.broker.mu.Unlock()

	latest := make([]int, len(b.log.partitions))
	for _, v := range b.service.db.direct("SELECT id, account FROM effects ORDER BY seq") {
		p := b.log.partitionOf(v[1].(string))
		records := b.log.partitions[p].records
		offset := slices.IndexFunc(records, func(r *record) bool { return r.msg.UUID == v[0] })
		if offset < latest[p] {
			b.failf("not the loop's order: %s ran after %s", v[0], records[latest[p]].msg.UUID)
		}
		latest[p] = offset
	}
}

func TestTheBankModelRejectsWrongEffects(t *testing.T) {
	for want, e := range map[string]effect{
		"duplicate effect": {account: "a", n: 1},
		"out of order":     {account: "a", n: 3},
		"wrong balance":    {account: "a", n: 2, token: -5},
	} {
		b := bankModel{due: []sentTransfer{{transfer: transfer{Account: "a", N: 2, Amount: -10}}}, balances: map[string]int64{"a": 5}}
		testkit.Says(t, fmt.Sprint(b.compare(e)), want)
	}
}
