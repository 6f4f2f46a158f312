package main

import (
	"encoding/json"
	"fmt"
	"io"
	"text/tabwriter"
)

// report is the result of a run.
type report struct {
	Driver        string   `json:"driver"`
	Orders        int      `json:"orders"`
	Published     int      `json:"published"`
	Deliveries    int      `json:"deliveries"`
	Processed     int      `json:"processed"`
	Duplicates    int      `json:"duplicates"`
	Claims        int      `json:"claims"`
	Poison        int      `json:"poison"`
	DeadLetters   int      `json:"dead_letters"` // one for each consumer and order that failed
	Redriven      int      `json:"redriven"`     // dead letters that were sent again
	Left          int      `json:"left"`         // dead letters at the end
	Lost          int      `json:"lost"`
	Doubled       int      `json:"doubled"`
	Kills         int      `json:"kills"`
	ProducerKills int      `json:"producer_kills"`
	Restarts      []string `json:"restarts"`
	Seconds       float64  `json:"seconds"`
	// Problems has a sentence for each mistake.
	Problems []string `json:"problems"`
	// Adoption is nil without -adopt.
	Adoption *adoption `json:"adoption,omitempty"`

	books []book
}

// judge adds what the tables say.
func (r *report) judge(books []book, kills int) {
	r.books = books
	for _, b := range books {
		r.Lost += b.lost
		r.Doubled += b.doubled
		r.Left += b.letters
		if r.Poison == 0 {
			r.DeadLetters += b.letters
		}
		r.Claims += b.claims
		if b.claims != r.Orders {
			r.problemf("%s: %d claims for %d orders", b.service, b.claims, r.Orders)
		}
	}
	if r.Lost > 0 {
		r.problemf("%d effects are lost", r.Lost)
	}
	if r.Doubled > 0 {
		r.problemf("%d effects are doubled", r.Doubled)
	}
	if r.Left > 0 {
		r.problemf("%d dead letters are left", r.Left)
	}
	if r.Poison > 0 && (r.DeadLetters != r.Poison || r.Redriven != r.Poison) {
		r.problemf("%d dead letters and %d redriven for %d orders that failed", r.DeadLetters, r.Redriven, r.Poison)
	}
	if r.Adoption != nil {
		r.Problems = append(r.Problems, r.Adoption.problems()...)
	}
	if r.Kills < kills {
		r.problemf("%d of %d kills", r.Kills, kills)
	}
}

func (r *report) problemf(format string, args ...any) {
	r.Problems = append(r.Problems, fmt.Sprintf(format, args...))
}

// correct reports whether no order is lost or doubled.
func (r *report) correct() bool { return len(r.Problems) == 0 }

func (r *report) print(w io.Writer, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(w).Encode(r)
	}
	const told, exact = "as the processes reported", "exact: "
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	line := func(name string, n any, note string) { fmt.Fprintf(t, "%s\t%v\t%s\n", name, n, note) }
	line("orders", r.Orders, "a third of them sent twice")
	line("published", r.Published, told)
	line("deliveries", r.Deliveries, told)
	line("processed", r.Processed, told+"; a process that was killed right after a commit did not")
	line("duplicates", r.Duplicates, told)
	line("kills", r.Kills, exact+"consumers that were killed while they worked")
	if r.ProducerKills > 0 {
		line("producer kills", r.ProducerKills, exact+"it began again, and sent some orders again")
	}
	if a := r.Adoption; a != nil {
		line("by hand", a.ByHand, told+"; orders that the old release handled")
		line("would skip", a.WouldSkip, told+"; copies that the inbox would have skipped, as the old table did")
		line("would lose", a.WouldLose, told+"; orders that the inbox would have skipped by mistake")
		line("resent", a.Resent, told+"; between the steps")
		line("enforced", fmt.Sprintf("%.1f s", a.Noticed), "until the last process had noticed the change of the mode")
	}
	if r.Poison > 0 {
		line("dead letters", r.DeadLetters, exact+"orders that failed in the stock service, before it was fixed")
		line("redriven", r.Redriven, exact+"sent again, because they were never processed")
		line("left", r.Left, exact+"dead letters at the end")
	}
	for _, name := range r.Restarts {
		line("restarted", name, "")
	}
	line("", "", "")
	for _, b := range r.books {
		line(b.service, fmt.Sprintf("%d effects", b.effects),
			fmt.Sprintf("%slost %d, doubled %d, claims %d, dead letters %d", exact, b.lost, b.doubled, b.claims, b.letters))
	}
	line("", "", "")
	verdict := fmt.Sprintf("every order took effect once, in %.1f s", r.Seconds)
	if !r.correct() {
		verdict = "SOMETHING WAS LOST OR DOUBLED, OR IS LEFT"
	}
	line(verdict, "", "")
	for _, p := range r.Problems {
		line("- "+p, "", "")
	}
	return t.Flush()
}
