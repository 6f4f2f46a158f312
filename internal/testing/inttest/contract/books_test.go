package contract

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// sequence names the line of a job. The jobs of one line must take effect in the order in which they were sent.
type sequence func(job) string

func anyOrder(j job) string { return j.ID }
func keyOrder(j job) string { return j.Group }
func queueOrder(job) string { return "" }

// ledger is the model of the accounts: a loop that applies one job after the other.
type ledger map[string]int

func (l ledger) apply(j job) (balance int) {
	if j.Amount == 0 {
		return 0
	}

	if l[j.Group]+j.Amount >= 0 {
		l[j.Group] += j.Amount
		if j.To != "" {
			l[j.To] -= j.Amount
		}
	}

	return l[j.Group]
}

// checkBooks fails the test unless the wanted jobs and no others have taken effect, once and in the promised order, and
// each has left the model's balance.
func (r *rig) checkBooks(want []job, promised sequence) {
	r.t.Helper()
	r.checkOnce(map[string][]job{done.Name: want})
	r.checkAccounts(want, promised)
}

// checkAccounts is checkBooks without the events.
func (r *rig) checkAccounts(want []job, promised sequence) {
	r.t.Helper()
	r.checkOnce(map[string][]job{jobs.Name: want})

	position := map[string]int{}
	for i, j := range want {
		position[j.ID] = i
	}

	var unwanted, overtaken, miscounted []string
	model := ledger{}
	latest := map[string]int{} // position, by line
	for id, balance := range r.rows("SELECT id, balance FROM effects WHERE handler = $1 ORDER BY seq", jobs.Name) {
		i, wanted := position[id]
		if !wanted {
			unwanted = append(unwanted, id)
			continue
		}

		line := promised(want[i])
		if i < latest[line] {
			overtaken = append(overtaken, id+" after "+want[latest[line]].ID)
		}
		latest[line] = max(latest[line], i)

		if right := model.apply(want[i]); balance != right {
			miscounted = append(miscounted, fmt.Sprintf("%s left %d for %d", id, balance, right))
		}
	}
	r.none("jobs that must have no effect", unwanted)
	r.none("jobs out of order", overtaken)
	r.none("wrong balances", miscounted)

	if got := maps.Collect(r.rows("SELECT name, balance FROM accounts")); !maps.Equal(got, model) {
		r.t.Errorf("the accounts are %v, and the model's %v", got, model)
	}
}

func (r *rig) none(what string, found []string) {
	r.t.Helper()
	if len(found) > 0 {
		r.t.Errorf("%s: %d, first %s", what, len(found), strings.Join(found[:min(len(found), 3)], ", "))
	}
}

// checkOnce fails the test unless each job of a handler has one effect there.
func (r *rig) checkOnce(byHandler map[string][]job) (lost, doubled int) {
	r.t.Helper()
	for handler, sent := range byHandler {
		effects := r.effects(handler)
		for _, j := range sent {
			n := effects[j.ID]
			if n != 1 && lost+doubled < 10 {
				r.t.Errorf("%+v has %d effects in %s", j, n, handler)
			}
			lost += max(0, 1-n)
			doubled += max(0, n-1)
		}
	}

	return lost, doubled
}

// checkExactly fails the test unless the jobs and no others have one effect in a handler.
func (r *rig) checkExactly(handler string, want []job) {
	r.t.Helper()
	r.checkOnce(map[string][]job{handler: want})

	others := r.effects(handler)
	for _, j := range want {
		delete(others, j.ID)
	}
	r.none("jobs that must have no effect in "+handler, slices.Sorted(maps.Keys(others)))
}

// effects counts the effects of a handler by the ID of the job.
func (r *rig) effects(handler string) map[string]int {
	return maps.Collect(r.rows("SELECT id, count(*) FROM effects WHERE handler = $1 GROUP BY id", handler))
}

// rows runs a query that selects a name and a number.
func (r *rig) rows(query string, args ...any) iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		rows, err := r.db.Query(r.settings.Store.bind(query), args...)
		testkit.Must(r.t, err)
		defer rows.Close()

		for rows.Next() {
			var name string
			var n int
			testkit.Must(r.t, rows.Scan(&name, &n))
			if !yield(name, n) {
				return
			}
		}
		testkit.Must(r.t, rows.Err())
	}
}
