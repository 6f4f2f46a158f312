package main

import (
	"fmt"
	"regexp"
	"strings"
)

// recommendedPaths are the lines of the table in docs/design/performance.md. Each is measured at 1 ms and without latency.
var recommendedPaths = []struct{ row, title string }{
	{"lib/pq", "the README's program, lib/pq"},
	{"pgx", "the same on pgx"},
	{"MariaDB", "the same on MariaDB"},
	{"MySQL", "the same on MySQL"},
	{"Watermill, lib/pq", "a Watermill application, lib/pq"},
	{"sekaliamqp, lib/pq", "the same on `sekaliamqp`"},
	{"sekaliamqp, lib/pq, after a kill", "the same after a kill"},
	{"event, lib/pq", "with an event, lib/pq"},
	{"ordered, lib/pq", "ordering, lib/pq"},
	{"lanes", "100 lanes, lib/pq"},
	{"batches", "batches of 250, pgx"},
	{"Kafka", "Kafka, pgx"},
	{"ActiveMQ", "ActiveMQ, pgx"},
	{"Artemis", "Artemis, pgx"},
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
		localRatio := r.ratioCell(local, handWritten, "rate")
		farRatio := r.ratioCell(far, handWritten, "rate")
		if localRatio == "" && farRatio == "" {
			continue
		}

		lines = append(lines, []string{
			path.title,
			farRatio, r.pairCell(far, "rate", "%.0f"), r.pairCell(far, "round trips", "%.2g"),
			localRatio, r.pairCell(local, "rate", "%.0f"), r.pairCell(local, clientTime, "%.0f"), r.pairCell(local, totalTime, "%.0f"),
		})
	}

	r.addTable([]string{
		"Sekali/peer", "**ratio at 1 ms**", "messages/s", "round trips",
		"**ratio without latency**", "messages/s", "client, µs", "total, µs",
	}, lines)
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
func (r *report) pairCell(row, kind, format string) string {
	own := r.figure(row + " [checkout], " + kind)
	peer := r.figure(row + " [" + handWritten + "], " + kind)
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
