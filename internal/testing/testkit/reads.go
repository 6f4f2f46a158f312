package testkit

import (
	"encoding/json"
	"strings"
	"testing"
)

// Reads is the work of a query as the server counts it. Unlike its time, it does not depend on the machine's load.
type Reads struct {
	// Rows were read from tables, and Entries from an index alone.
	Rows, Entries int
}

// Add adds the work of another query.
func (r *Reads) Add(more Reads) {
	r.Rows += more.Rows
	r.Entries += more.Entries
}

// Reads runs fn, and returns the work of each query that it sent. For that, PostgreSQL or MariaDB runs them again.
func (r *Recorded) Reads(t testing.TB, fn func()) (all []Reads) {
	t.Helper()
	analyze := "EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) "
	if r.driver == "mysql" {
		analyze = "ANALYZE FORMAT=JSON "
	}

	for _, q := range r.selects(fn) {
		var text []byte
		if err := r.direct.QueryRowContext(t.Context(), analyze+q.text, q.args...).Scan(&text); err != nil {
			t.Fatalf("analyze %s: %v", q.text, err)
		}
		var plan any
		if err := json.Unmarshal(text, &plan); err != nil {
			t.Fatalf("read the plan %s: %v", text, err)
		}
		all = append(all, readsOf(plan))
	}

	return all
}

// readsOf sums up all steps of a plan.
func readsOf(plan any) (sum Reads) {
	switch plan := plan.(type) {
	case []any:
		for _, part := range plan {
			sum.Add(readsOf(part))
		}
	case map[string]any:
		sum = planStep(plan).reads()
		for _, part := range plan {
			sum.Add(readsOf(part))
		}
	}

	return sum
}

// planStep is an object in the JSON of a plan.
type planStep map[string]any

func (s planStep) number(name string) float64 {
	n, _ := s[name].(float64)
	return n
}

func (s planStep) reads() Reads {
	relation, _ := s["Relation Name"].(string)
	if strings.HasPrefix(relation, "pg_") { // the catalog's size depends on the other tests of the server
		return Reads{}
	}

	var n float64
	switch {
	case s["Relation Name"] != nil, s["Index Name"] != nil: // PostgreSQL
		removed := s.number("Rows Removed by Filter") + s.number("Rows Removed by Index Recheck")
		n = (s.number("Actual Rows") + removed) * s.number("Actual Loops")
	case s["table_name"] != nil: // MariaDB
		n = s.number("r_rows") * s.number("r_loops")
	}

	covered, _ := s["using_index"].(bool)
	covered = covered && s["key"] != "PRIMARY" // which holds the rows
	if covered || s["Node Type"] == "Index Only Scan" || s["Node Type"] == "Bitmap Index Scan" {
		return Reads{Entries: int(n), Rows: int(s.number("Heap Fetches"))}
	}

	return Reads{Rows: int(n)}
}
