package contract

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const manualHead = `# Guarantees

<!-- Generated: SEKALI_DOCS=write go -C internal/testing/inttest test ./contract -run Docs -->

This page is generated from the [contract](../../internal/testing/inttest/contract/doc.go): one set of scenarios that runs on
every broker and entry point below, with PostgreSQL unless the row names another database. The brokers are real, except that the
first row of watermill-kafka runs on a fake Kafka. "Your own quorum queues" have no argument but their type, and run on RabbitMQ 4.2.
[Limits](../design/limits.md) lists what no entry point guarantees.

`

func TestDocsHaveTheGuarantees(t *testing.T) {
	const page = "../../../../docs/reference/guarantees.md"
	if os.Getenv("SEKALI_DOCS") == "write" {
		testkit.Must(t, os.WriteFile(page, []byte(manual()), 0o644))
	}

	found, err := os.ReadFile(page)
	testkit.Must(t, err)
	if string(found) != manual() {
		t.Errorf("%s is out of date: run SEKALI_DOCS=write go -C internal/testing/inttest test ./contract -run Docs", page)
	}
}

// A gap with a misspelt promise would be missing in the manual.
func TestEachGapHasAPromiseAndAReason(t *testing.T) {
	for _, p := range paths {
		for _, g := range p.gaps {
			known := slices.ContainsFunc(promises, func(p promise) bool { return p.name == g.promise })
			if !known || g.cell == "" || g.reason == "" {
				t.Errorf("%s has an incomplete gap: %+v", p.name, g)
			}
		}
	}
}

func manual() string {
	var page strings.Builder
	writeRow := func(cells []string) { fmt.Fprintf(&page, "| %s |\n", strings.Join(cells, " | ")) }
	page.WriteString(manualHead)

	head := []string{"broker", "entry point"}
	for _, promise := range promises {
		head = append(head, promise.title)
	}
	writeRow(head)
	writeRow(slices.Repeat([]string{"---"}, len(head)))

	var notes footnotes
	for _, p := range paths {
		cells := []string{p.broker, p.entry}
		for _, promise := range promises {
			cells = append(cells, notes.cell(p, promise))
		}
		writeRow(cells)
	}

	page.WriteString("\n## What each guarantee means\n\n")
	for _, promise := range promises {
		fmt.Fprintf(&page, "- **%s%s.** %s\n", strings.ToUpper(promise.title[:1]), promise.title[1:], promise.text)
	}

	page.WriteString("\n## Exceptions\n\n")
	for i, reason := range notes {
		fmt.Fprintf(&page, "%d. %s\n", i+1, reason)
	}

	return page.String()
}

// footnotes are the reasons of gaps, in the order in which the table names them.
type footnotes []string

func (f *footnotes) cell(p path, promise promise) string {
	var limits []string
	for _, g := range p.gaps {
		if g.promise != promise.name {
			continue
		}
		if !slices.Contains(*f, g.reason) {
			*f = append(*f, g.reason)
		}
		limits = append(limits, fmt.Sprintf("%s ([%d](#exceptions))", g.cell, slices.Index(*f, g.reason)+1))
	}

	return cmp.Or(strings.Join(limits, ", "), "yes")
}
