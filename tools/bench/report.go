package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"text/tabwriter"
)

// report is what every command prints, as text or as JSON.
type report struct {
	Command string    `json:"command"`
	Machine string    `json:"machine"`
	Figures []*figure `json:"figures"`
	// Tables repeat the main figures in Markdown.
	Tables []string `json:"tables,omitempty"`
	// Notes say what was not measured.
	Notes []string `json:"notes,omitempty"`
	// Faults are broken promises. With any, the program ends with 1.
	Faults []string `json:"faults"`

	operations []operation // that were measured, in their order
}

// figure has one value for each round. The median counts.
type figure struct {
	Name   string    `json:"name"`
	Value  float64   `json:"value"`
	Unit   string    `json:"unit"`
	Rounds []float64 `json:"rounds"`
	// Margin is two standard errors, for a ratio of alternating turns.
	Margin float64 `json:"margin,omitempty"`
}

// add notes a value. Values of the same name are rounds.
func (r *report) add(name string, value float64, unit string) {
	f := r.figure(name)
	if f == nil {
		f = &figure{Name: name, Unit: unit}
		r.Figures = append(r.Figures, f)
	}
	f.Rounds = append(f.Rounds, value)
	sorted := slices.Sorted(slices.Values(f.Rounds))
	f.Value = (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func (r *report) figure(name string) *figure {
	for _, f := range r.Figures {
		if f.Name == name {
			return f
		}
	}
	return nil
}

func (r *report) faultf(format string, args ...any) {
	r.Faults = append(r.Faults, fmt.Sprintf(format, args...))
}

// check compares how often each message took effect with how often it had to. It is the
// final count of every command. Messages are numbered from 0.
func (r *report) check(messages int, effects map[int]int, wanted func(n int) (least, most int)) {
	var lost, doubled []int
	for n := range messages {
		least, most := wanted(n)
		if effects[n] < least {
			lost = append(lost, n)
		}
		if effects[n] > most {
			doubled = append(doubled, n)
		}
		delete(effects, n)
	}
	r.add("messages", float64(messages), "")
	r.count("lost", lost)
	r.count("doubled", doubled)
	if len(effects) > 0 {
		r.faultf("%d effects of messages that were never sent", len(effects))
	}
}

// once is what most commands want of every message.
func once(int) (least, most int) { return 1, 1 }

// count adds a figure that must be 0.
func (r *report) count(what string, messages []int) {
	r.add(what, float64(len(messages)), "")
	if len(messages) > 0 {
		r.faultf("%d messages %s, first %v", len(messages), what, messages[:min(len(messages), 10)])
	}
}

func (r *report) print(w io.Writer, asJSON bool) error {
	load, _ := os.ReadFile("/proc/loadavg")
	r.Machine = fmt.Sprintf("%d processors, %s, load %s", runtime.NumCPU(), runtime.Version(), strings.Join(strings.Fields(string(load))[:2], " "))
	if asJSON {
		e := json.NewEncoder(w)
		e.SetIndent("", "  ")
		return e.Encode(r)
	}
	fmt.Fprintf(w, "%s: %s\n", r.Command, r.Machine)
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, f := range r.Figures {
		spread := ""
		if len(f.Rounds) > 1 {
			spread = fmt.Sprintf("%s to %s", number(slices.Min(f.Rounds)), number(slices.Max(f.Rounds)))
		}
		if f.Margin > 0 {
			spread = "± " + number(f.Margin)
		}
		fmt.Fprintf(t, "%s\t%s %s\t%s\n", f.Name, number(f.Value), f.Unit, spread)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, table := range r.Tables {
		fmt.Fprintf(w, "\n%s\n", table)
	}
	for _, note := range r.Notes {
		fmt.Fprintln(w, note)
	}
	for _, f := range r.Faults {
		fmt.Fprintln(w, "FAULT:", f)
	}
	return nil
}

func number(v float64) string {
	if v == float64(int64(v)) || v >= 100 {
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.2f", v)
}
