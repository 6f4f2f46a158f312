// Package pinned compares observed behaviour with a file that records a release. Whatever the file lists must still
// be observed. Additions pass.
//
// In the file, a line at the margin names a subject, and the indented words below it are its facts. With
// SEKALI_PIN=add, a check adds what it observed to the file. It never removes anything.
package pinned

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

// Facts are words that describe behaviour, by subject: a command, a route or a metric.
type Facts map[string][]string

// Addf records one fact. Spaces in it are written as %20.
func (f Facts) Addf(subject, format string, args ...any) {
	f[subject] = append(f[subject], strings.ReplaceAll(fmt.Sprintf(format, args...), " ", "%20"))
}

// Check fails the test for each fact of the file that was not observed.
func (f Facts) Check(t testing.TB, file string) {
	t.Helper()

	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	released := parse(string(text))

	if os.Getenv("SEKALI_PIN") == "add" {
		for subject, facts := range f {
			released[subject] = append(released[subject], facts...)
		}
		if err := os.WriteFile(file, []byte(released.format()), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	if len(released) == 0 {
		t.Errorf("%s pins nothing: restore it, or create it with SEKALI_PIN=add", file)
	}
	for _, subject := range slices.Sorted(maps.Keys(released)) {
		if lost := without(released[subject], f[subject]); len(lost) > 0 {
			t.Errorf("%s: %q lost %v and gained %v: restore the released behaviour",
				file, subject, lost, without(f[subject], released[subject]))
		}
	}
}

func without(facts, excluded []string) []string {
	return slices.DeleteFunc(distinct(facts), func(fact string) bool { return slices.Contains(excluded, fact) })
}

func distinct(facts []string) []string { return slices.Compact(slices.Sorted(slices.Values(facts))) }

func parse(text string) Facts {
	facts, subject := Facts{}, ""
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, " ") {
			facts[subject] = append(facts[subject], strings.Fields(line)...)
		} else {
			subject = strings.TrimSpace(line)
		}
	}

	return facts
}

func (f Facts) format() string {
	const width = 120

	var lines []string
	for _, subject := range slices.Sorted(maps.Keys(f)) {
		lines = append(lines, subject)
		for i, fact := range distinct(f[subject]) {
			if i == 0 || len(lines[len(lines)-1])+len(fact) >= width {
				lines = append(lines, " ")
			}
			lines[len(lines)-1] += " " + fact
		}
	}

	return strings.Join(lines, "\n") + "\n"
}
