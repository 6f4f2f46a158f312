package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// recommendedPaths are the lines of the first table in docs/design/performance.md. Each is measured at 1 ms and without
// latency, except that a row with its own concurrency exists only at 1 ms.
var recommendedPaths = []struct{ row, peer, title string }{
	{readmeRow, handWritten, "the README's program, lib/pq"},
	{readmeRow + concurrent, handWritten, "the same, 8 at once"},
	{readmeRow, riverLabel, "the README's program/River"},
	{readmeRow + concurrent, riverLabel, "the same, 8 at once"},
	{readmeRow, dbosLabel, "the README's program/DBOS"},
	{readmeRow + concurrent, dbosLabel, "the same, 8 at once"},
	{"pgx", handWritten, "the README's program on pgx"},
	{"MariaDB", handWritten, "the same on MariaDB"},
	{"MySQL", handWritten, "the same on MySQL"},
	{attachRow, handWritten, "the README's Watermill middleware, lib/pq"},
	{"Watermill, lib/pq", handWritten, "a Watermill application, lib/pq"},
	{"sekaliamqp, lib/pq", handWritten, "the same on `sekaliamqp`"},
	{"sekaliamqp, lib/pq, after a kill", handWritten, "the same after a kill"},
	{eventRow, handWritten, "with an event, lib/pq"},
	{eventRow + concurrent, handWritten, "the same, 8 at once"},
	{"ordered, lib/pq", handWritten, "ordering, lib/pq"},
	{"lanes", handWritten, "100 lanes, lib/pq"},
	{"batches", handWritten, "batches of 250, pgx"},
	{"Kafka", handWritten, "Kafka, pgx"},
	{"ActiveMQ", handWritten, "ActiveMQ, pgx"},
	{"Artemis", handWritten, "Artemis, pgx"},
}

// tableRows returns a regular expression for the rows of recommendedPaths.
func tableRows() string {
	var names []string
	for _, path := range recommendedPaths {
		names = append(names, regexp.QuoteMeta(path.row))
	}

	return "^(" + strings.Join(names, "|") + ")(" + distant + ")?$"
}

// addPeerTable compares the recommended paths with their peers. What was not measured is left out, or stays empty.
func (r *report) addPeerTable() {
	var lines [][]string
	for _, path := range recommendedPaths {
		local := path.row
		far := path.row + distant
		localRatio := r.ratioCell(local, path.peer, "rate")
		farRatio := r.ratioCell(far, path.peer, "rate")
		if localRatio == "" && farRatio == "" {
			continue
		}

		whole := func(row, kind string) string { return r.pairCell(row, path.peer, kind, "%.0f") }
		lines = append(lines, []string{
			path.title,
			farRatio, whole(far, "rate"), r.pairCell(far, path.peer, "round trips", "%.2g"),
			localRatio, whole(local, "rate"), whole(local, clientTime), whole(local, totalTime),
		})
	}

	r.addTable([]string{
		"Sekali/peer", "**ratio at 1 ms**", "messages/s", "round trips",
		"**ratio without latency**", "messages/s", "client, µs", "total, µs",
	}, lines)
}

// operationsRow is the scenario of the second table in docs/design/performance.md.
const operationsRow = "operations"

// timeRatio ends the name of the figure that divides an operation's time by its baseline's.
const timeRatio = ", ratio of times"

// operation is a line of the second table.
type operation struct{ name, baseline string }

func (r *report) addOperation(o operation) {
	if !slices.Contains(r.operations, o) {
		r.operations = append(r.operations, o)
	}
}

// addOperationTable compares the operations with their baselines, by the medians of the rounds.
func (r *report) addOperationTable() {
	var lines [][]string
	for _, o := range r.operations {
		pair := func(kind string) string {
			own := r.figure(o.name + " [checkout], " + kind)
			plain := r.figure(o.name + " [" + handWritten + "], " + kind)

			return rounded(own.Value) + "/" + rounded(plain.Value)
		}
		lines = append(lines, []string{o.name, o.baseline, rounded(r.figure(o.name + timeRatio).Value), pair("time"), pair("round trips")})
	}

	r.addTable([]string{"operation", "baseline", "**ratio of times**", "ms", "round trips"}, lines)
}

// rounded returns two significant digits, or a whole number.
func rounded(v float64) string {
	if v >= 10 {
		return fmt.Sprintf("%.0f", v)
	}

	return fmt.Sprintf("%.2g", v)
}

// addCommitTable compares the rows with themselves at the commit of -against.
func (r *report) addCommitTable(rows []system, commit string) {
	var lines [][]string
	for _, row := range rows {
		rate := r.ratioCell(row.name, commit, "rate")
		if rate == "" {
			continue
		}
		lines = append(lines, []string{row.name, r.ratioCell(row.name, commit, totalTime), r.ratioCell(row.name, commit, clientTime), rate})
	}

	r.addTable([]string{"checkout/" + commit, totalTime, clientTime, "rate"}, lines)
}

// ratioCell returns the ratio of a row's figure to that of another variant, with its margin.
func (r *report) ratioCell(row, other, kind string) string {
	f := r.figure("ratio, " + row + " to " + other + ", " + kind)
	if f == nil {
		return ""
	}

	return fmt.Sprintf("%.2f ± %.2f", f.Value, f.Margin)
}

// pairCell returns a row's figure and its peer's.
func (r *report) pairCell(row, label, kind, format string) string {
	own := r.figure(row + " [checkout], " + kind)
	peer := r.figure(row + " [" + label + "], " + kind)
	if own == nil || peer == nil {
		return ""
	}

	return fmt.Sprintf(format+"/"+format, own.Value, peer.Value)
}

func (r *report) addTable(header []string, lines [][]string) {
	if len(lines) == 0 {
		return
	}

	var table strings.Builder
	write := func(cells []string) { fmt.Fprintf(&table, "| %s |\n", strings.Join(cells, " | ")) }
	write(header)
	write(strings.Fields(strings.Repeat("--- ", len(header))))
	for _, line := range lines {
		write(line)
	}
	r.Tables = append(r.Tables, table.String())
}
