package main

import (
	"bytes"
	"encoding/json"
	"testing"
)

// Each order takes effect once, and the report says so as a table and as JSON.
func TestEveryOrderTakesEffectOnce(t *testing.T) {
	r, err := sell(t.Context(), 30)
	if err != nil {
		t.Fatal(err)
	}
	if !r.correct() || r.Published != 41 {
		t.Errorf("report %+v", r)
	}
	if b := r.books[1]; b.name != "shipments" || b.effects != 30 {
		t.Errorf("%d %s, want one for each event of the payment handler", b.effects, b.name)
	}
	var out bytes.Buffer
	if err := r.print(&out, true); err != nil {
		t.Fatal(err)
	}
	var back map[string]int
	if err := json.Unmarshal(out.Bytes(), &back); err != nil {
		t.Fatal(err)
	}
	if back["lost"] != 0 || back["doubled"] != 0 || back["duplicates"] == 0 ||
		back["dead_letters"] != 7 || back["redriven"] != 6 || back["came_back"] != 3 || back["resolved"] != 1 || back["left"] != 3 {
		t.Errorf("printed %s", out.String())
	}
}

// A report with a mistake is not correct.
func TestFaultsAreNoticed(t *testing.T) {
	good := report{Orders: 10, Duplicates: 1, DeadLetters: 5, Redriven: 4, CameBack: 3, Resolved: 1, Left: 3}
	if !good.correct() {
		t.Fatalf("not correct: %+v", good)
	}
	for name, spoil := range map[string]func(r *report){
		"lost":                  func(r *report) { r.Lost = 1 },
		"doubled":               func(r *report) { r.Doubled = 1 },
		"no duplicates":         func(r *report) { r.Duplicates = 0 },
		"a letter is missing":   func(r *report) { r.DeadLetters-- },
		"not redriven":          func(r *report) { r.Redriven-- },
		"processed, but sent":   func(r *report) { r.Redriven, r.Resolved = r.Redriven+1, 0 },
		"the fix did not help":  func(r *report) { r.CameBack, r.Left = r.CameBack+1, r.Left+1 },
		"a letter disappeared":  func(r *report) { r.Left-- },
		"came back, but closed": func(r *report) { r.CameBack-- },
	} {
		bad := good
		spoil(&bad)
		if bad.correct() {
			t.Errorf("%s: not noticed", name)
		}
	}
}
