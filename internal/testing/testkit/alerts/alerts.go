// Package alerts tells which rules of docs/dashboards/alerts.yml fire for given metrics. It asks promtool.
package alerts

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Alert is one that fires.
type Alert struct {
	Name, Summary, Description string
	// Labels has "kind" if the alert stands for a problem of the system's health.
	Labels map[string]string
}

func (a Alert) String() string { return a.Name + ": " + a.Summary }

// A rule fires in the second evaluation if they are further apart than any rule waits.
const lasting = "5h"

// Firing returns, for each text in Prometheus's format, the alerts that fire when all scrapes of the last hours have
// returned that text. One call for many texts is cheaper than many calls.
func Firing(t testing.TB, texts ...string) [][]Alert {
	t.Helper()

	// promtool cannot list alerts. So the tests expect none, and their failures name those that fire.
	var none, tests []any
	for _, name := range names(t) {
		none = append(none, map[string]string{"alertname": name, "eval_time": lasting})
	}
	for i, text := range texts {
		tests = append(tests, map[string]any{
			"name": fmt.Sprint("text ", i), "interval": lasting, "input_series": seriesOf(text), "alert_rule_test": none,
		})
	}
	plan, err := json.Marshal(map[string]any{
		"rule_files": []string{RulesFile()}, "evaluation_interval": lasting, "tests": tests,
	})
	testkit.Must(t, err)
	file := filepath.Join(t.TempDir(), "test.yml")
	testkit.Must(t, os.WriteFile(file, plan, 0o600))

	report, err := Promtool(t, "", "test", "rules", file)
	firing, found := parse(report, len(texts))
	if err != nil && !found {
		t.Fatalf("promtool: %v\n%s", err, report)
	}

	return firing
}

// names returns each name once, although several rules can have it.
func names(t testing.TB) (all []string) {
	t.Helper()
	rules, err := os.ReadFile(RulesFile())
	testkit.Must(t, err)

	for _, match := range alertName.FindAllSubmatch(rules, -1) {
		all = append(all, string(match[1]))
	}
	slices.Sort(all)

	return slices.Compact(all)
}

// RulesFile returns the path of the alerts.
func RulesFile() string {
	_, here, _, _ := runtime.Caller(0) //nolint:dogsled // only the file
	return filepath.Join(filepath.Dir(here), "../../../../docs/dashboards/alerts.yml")
}

// Promtool runs that program with an input, and returns all that it printed.
func Promtool(t testing.TB, input string, args ...string) (string, error) {
	t.Helper()
	testkit.FullOnly(t)
	cmd := exec.CommandContext(t.Context(), "promtool", args...)
	cmd.Stdin = strings.NewReader(input)

	out, err := cmd.CombinedOutput()
	if errors.Is(err, exec.ErrNotFound) {
		end := t.Skip
		if os.Getenv("CI") != "" && os.Getenv("SEKALI_SERVICES") == "required" {
			end = t.Fatal
		}
		end(`promtool is not installed: run "make prometheus"`)
	}

	return string(bytes.TrimSpace(out)), err
}

// seriesOf returns the samples of a text as promtool's input, with the labels that a scrape adds.
func seriesOf(text string) (all []map[string]string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		i := strings.LastIndexByte(line, ' ')
		if i < 0 || line[0] == '#' {
			continue
		}

		name, labels, _ := strings.Cut(strings.TrimSuffix(line[:i], "}"), "{")
		all = append(all, map[string]string{
			"series": name + `{job="sekali-console",instance="console",` + labels + "}",
			"values": line[i+1:] + line[i:],
		})
	}

	return all
}

var (
	alertName = regexp.MustCompile(`(?m)^\s*- alert: (\w+)`)
	reported  = regexp.MustCompile(`(?m)^\s*name: text (\d+),|Labels:(\{.*)\s+Annotations:(\{.*)`)
	pair      = regexp.MustCompile(`(\w+)=("(?:[^"\\]|\\.)*")`)
)

func parse(report string, texts int) (firing [][]Alert, found bool) {
	firing, text := make([][]Alert, texts), 0
	for _, match := range reported.FindAllStringSubmatch(report, -1) {
		if match[1] != "" {
			text, _ = strconv.Atoi(match[1])
			continue
		}

		labels, notes := pairs(match[2]), pairs(match[3])
		firing[text] = append(firing[text], Alert{labels["alertname"], notes["summary"], notes["description"], labels})
		found = true
	}
	for _, alerts := range firing {
		slices.SortFunc(alerts, func(x, y Alert) int { return strings.Compare(x.String(), y.String()) })
	}

	return firing, found
}

func pairs(text string) map[string]string {
	all := make(map[string]string)
	for _, match := range pair.FindAllStringSubmatch(text, -1) {
		all[match[1]], _ = strconv.Unquote(match[2])
	}

	return all
}
