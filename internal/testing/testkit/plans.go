package testkit

import "testing"

// Plans runs fn, and returns the steps of SQLite's plan for each query that it sent, by the query's text.
func (r *Recorded) Plans(t testing.TB, fn func()) map[string][]string {
	t.Helper()
	plans := make(map[string][]string)
	for _, q := range r.selects(fn) {
		plans[q.text] = append(plans[q.text], r.plan(t, q)...)
	}
	return plans
}

func (r *Recorded) plan(t testing.TB, q recordedQuery) (steps []string) {
	t.Helper()
	rows, err := r.direct.QueryContext(t.Context(), "EXPLAIN QUERY PLAN "+q.text, q.args...)
	Must(t, err)
	defer rows.Close()

	for rows.Next() {
		var step string
		Must(t, rows.Scan(new(int), new(int), new(int), &step))
		steps = append(steps, step)
	}
	Must(t, rows.Err())
	return steps
}
