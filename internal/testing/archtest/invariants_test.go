package archtest

import (
	"errors"
	"go/build"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// invariantTests names the quick tests of each invariant. The Makefile reads it, too.
const invariantTests = "internal/testing/archtest/invariants.txt"

var (
	statedInvariant = regexp.MustCompile(`(?m)^- \*\*(I\d+)\*\*`)

	// skipsQuickRun sees only a test's own body, not its helpers.
	skipsQuickRun = regexp.MustCompile(`\bt\.Skip|testing\.Short|testkit\.(FullOnly|ActiveMQ|Artemis|Kafka|\w*PgBouncer)|Promtool`)
)

func TestEachInvariantHasAQuickTest(t *testing.T) {
	page := read(t, "docs/design/architecture.md")

	var stated, tested []string
	for _, found := range statedInvariant.FindAllStringSubmatch(page, -1) {
		stated = append(stated, found[1])
	}

	for line := range strings.Lines(read(t, invariantTests)) {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		if len(fields) < 3 || !strings.HasPrefix(line, fields[0]+" ") {
			t.Fatalf("%s: %q must begin with an invariant, a package and a test", invariantTests, line)
		}

		invariant, dir := fields[0], fields[1]
		tested = append(tested, invariant)
		for _, name := range fields[2:] {
			if err := checkQuickTest(t, dir, name); err != nil {
				t.Errorf("%s names the test %q in %q: %v", invariant, name, dir, err)
			}
		}
	}
	tested = slices.Compact(tested)

	if len(stated) == 0 || !slices.Equal(stated, tested) {
		t.Errorf("the page states %v, and %s has tests for %v: give each invariant a line", stated, invariantTests, tested)
	}
}

// checkQuickTest takes a name without the prefix "Test". After a slash comes a property of the stores' suite.
func checkQuickTest(t *testing.T, dir, name string) error {
	name, property, inSuite := strings.Cut(name, "/")
	if inSuite && !strings.Contains(read(t, "middleware/inbox/inboxtest/run.go"), "{"+strconv.Quote(property)+",") {
		return errors.New("package inboxtest has no such property")
	}

	untagged, err := build.ImportDir(path.Join("../../..", dir), 0)
	if err != nil {
		return err
	}

	for _, file := range slices.Concat(untagged.TestGoFiles, untagged.XTestGoFiles) {
		_, rest, found := strings.Cut(read(t, path.Join(dir, file)), "\nfunc Test"+name+"(t *testing.T)")
		if !found {
			continue
		}

		body, _, _ := strings.Cut(rest, "\nfunc ")
		if call := skipsQuickRun.FindString(body); call != "" {
			return errors.New("the quick run may skip it, because it calls " + call)
		}
		return nil
	}
	return errors.New("it does not exist, or needs a build tag")
}
