package alerts

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/gauges"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheRulesPassTheirUnitTests(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, args := range [][]string{
		{"check", "rules", "--lint-fatal", RulesFile()},
		{"test", "rules", "testdata/minutes.yml", "testdata/days.yml"},
	} {
		if report, err := Promtool(t, "", args...); err != nil {
			t.Errorf("promtool %s rules: %v\n%s", args[0], err, report)
		}
	}
}

func TestReleasedAlertsStay(t *testing.T) {
	all := names(t)
	for _, name := range []string{
		"SekaliConsumerPaused", "SekaliNotReady", "SekaliPauseForgotten", "SekaliDeadLetters", "SekaliMessagesRetry",
		"SekaliOutboxWaits", "SekaliMessagesRefused", "SekaliCallUncertain", "SekaliGroupWaits",
		"SekaliServiceAbsent", "SekaliServiceSilent", "SekaliExporterDown", "SekaliExporterEmpty", "SekaliUnreachable",
		"SekaliBacklog", "SekaliDeadLettersUnstorable", "SekaliDeadLettersUncounted", "SekaliRecoveryUnfinished",
		"SekaliMessagesMissing", "SekaliBehind", "SekaliRestarting", "SekaliUnread",
		"SekaliJobFailing", "SekaliWritesRefused", "SekaliMayLose", "SekaliInstanceSilent",
	} {
		if !slices.Contains(all, name) {
			t.Errorf("there is no alert %s", name)
		}
	}
}

// The unit tests invent their series, so they would pass with a name that nothing exports.
func TestTheRulesUseOnlyMetricsThatExist(t *testing.T) {
	rules, err := os.ReadFile(RulesFile())
	testkit.Must(t, err)
	released, err := os.ReadFile("../../inttest/operators/telemetry/testdata/released/prometheus.txt")
	testkit.Must(t, err)

	metric := regexp.MustCompile(`(?m)(?:^|[\s(])(sekali_\w+)`)
	known := make(map[string]bool)
	for _, match := range metric.FindAllSubmatch(released, -1) {
		known[string(match[1])] = true
	}
	for _, f := range gauges.Families {
		known[f.PrometheusName()] = true
	}

	for _, match := range metric.FindAllSubmatch(rules, -1) {
		if !known[string(match[1])] {
			t.Errorf("nothing exports %s", match[1])
		}
	}
}
