package telemetry

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/alerts"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
)

const regenerateMetrics = "SEKALI_DOCS=write go -C internal/testing/inttest test ./operators/telemetry -run Docs"

// metricsPage takes the command that writes it, and its three tables.
const metricsPage = `# Metrics and alerts reference

<!-- Generated: %s -->

[Observability](../operations/observability.md) shows how to export these metrics.

## Health metrics

These gauges show what all instances of a service share. A value that could not be read has no series, rather than 0. The label
"outcome" is processed, duplicate or failed, and "state" is collected or uncollected. The comment of
[sekaliprom.Health](../../middleware/sekaliprom/health.go) has the finer rules.

%s
## Process metrics

Each instance records these metrics itself. Names that end with ` + "`_total`" + ` are counters. The label "outcome" is processed,
duplicate, conflict, later, failed or unclaimed, and "cause" says why:

| cause | meaning |
| --- | --- |
| handler, rejected | The handler has failed, or its error is permanent. |
| not_yet | The handler has said that the message is early. |
| redelivered, copy | The broker has delivered a duplicate, or a producer or an operator has sent one. |
| no_key, conflict, split, uncertain_call | The message needs an operator. |
| busy, undone, lost_commit | Another copy was running, the database rolled back, or the reply to COMMIT was lost. |
| database, configuration, operator, shutdown | An outage, a configuration error, a pause or a stop kept the message from running. |
| would_be_duplicate, would_be_conflict | The message has run only because of observe mode. |

%s
## Alerts

An alert of [alerts.yml](../dashboards/alerts.yml) fires when the health metrics have shown a
[problem of its kind](../operations/observability.md#problems) for the given time. The alerts with ¹ also have a rule that needs only
process metrics. The two alerts without a kind fire if the web console cannot be scraped, or if it sees no consumer and no outbox.

%s`

func TestDocsListEachMetricAndAlert(t *testing.T) {
	const path = "../../../../../docs/reference/metrics.md"

	metrics := sekaliprom.New()
	createSeries(t.Context(), metrics.Hooks())
	process := metricsTable(t, metrics, sekaliprom.Outbox(emptyTables{}), sekaliprom.Calls(emptyTables{}),
		sekaliprom.Order(emptyTables{}), sekaliprom.Ready(alwaysReady))
	health := metricsTable(t, sekaliprom.Health(everyGauge{}))
	want := fmt.Sprintf(metricsPage, regenerateMetrics, health, process, alertsTable(t))

	if os.Getenv("SEKALI_DOCS") == "write" {
		testkit.Must(t, os.WriteFile(path, []byte(want), 0o600))
	}

	got, err := os.ReadFile(path)
	testkit.Must(t, err)
	if string(got) != want {
		t.Errorf("the metrics reference is out of date: run %s", regenerateMetrics)
	}
}

// metricsTable has a row for each metric of the collectors, with the labels and the help text that a scrape returns.
func metricsTable(t *testing.T, collectors ...prometheus.Collector) string {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors...)
	families, err := registry.Gather()
	testkit.Must(t, err)

	var table strings.Builder
	table.WriteString("| metric and labels | value |\n| --- | --- |\n")
	for _, family := range families {
		series := family.GetMetric()[0]
		var labels []string
		for _, label := range series.GetLabel() {
			labels = append(labels, label.GetName())
		}

		name := "`" + family.GetName() + "`"
		if len(labels) > 0 {
			name += "<br>`{" + strings.Join(labels, ",") + "}`"
		}
		if series.GetHistogram() != nil {
			name += " (histogram)"
		}
		fmt.Fprintf(&table, "| %s | %s |\n", name, family.GetHelp())
	}

	return table.String()
}

// alertsTable has a row for each rule on health metrics. A rule on process metrics marks the row with its name.
func alertsTable(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(alerts.RulesFile())
	testkit.Must(t, err)

	rules := strings.Split(string(text), "- alert: ")[1:]
	slices.Sort(rules) // each begins with its name

	var fromHealth []string
	marks := map[string]string{}
	for _, rule := range rules {
		if firstMatch(rule, `source: (\w+)`) == "process" {
			marks[firstMatch(rule, `^(\w+)`)] = "¹"
		} else {
			fromHealth = append(fromHealth, rule)
		}
	}

	var table strings.Builder
	table.WriteString("| alert | kind | after | severity |\n| --- | --- | --- | --- |\n")
	for _, rule := range fromHealth {
		name := firstMatch(rule, `^(\w+)`)
		kind := firstMatch(rule, `expr: kind:sekali_problems:max\{kind="(\w+)"\}`)
		after := cmp.Or(firstMatch(rule, `\n +for: (\w+)`), "0s")
		fmt.Fprintf(&table, "| `%s`%s | %s | %s | %s |\n", name, marks[name], kind, after, firstMatch(rule, `severity: (\w+)`))
		delete(marks, name)
	}
	if len(marks) > 0 {
		t.Errorf("the table has no row for these alerts, which have no rule on health metrics: %v", marks)
	}

	return table.String()
}

// firstMatch returns the group of a pattern, or "" if the text does not match.
func firstMatch(text, pattern string) string {
	if found := regexp.MustCompile(pattern).FindStringSubmatch(text); found != nil {
		return found[1]
	}

	return ""
}
