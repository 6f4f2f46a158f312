package procedure

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

// noon is the time of the restore in these tests.
var noon = time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

func minutes(n int) time.Time { return noon.Add(time.Duration(n) * time.Minute) }

// restoredDB returns a database whose recorded restore is in a phase, and whose consumers read topics.
func restoredDB(name string, phase recovery.Phase, topics ...string) *database {
	d := &database{restore: recovery.Restore{ID: 1, At: noon, Changed: noon, Phase: phase}, topics: topics}
	d.Name = name

	return d
}

func incidentOf(c Config, restored ...*database) incident {
	for _, d := range restored {
		c.Restored = append(c.Restored, d.Name)
	}

	return incident{config: c, restored: restored}
}

// consumerOf returns the consumer of a database that has the database's name.
func consumerOf(name string, topics ...string) *reconcile.Comparison {
	return &reconcile.Comparison{Compared: reconcile.Compared{Database: name, Consumer: name, Topics: topics}}
}

func keptTopic(producer, topic string, oldest time.Time) reconcile.KeptTopic {
	return reconcile.KeptTopic{Producer: producer, SentTopic: recovery.SentTopic{Topic: topic, Oldest: oldest}}
}

func skip(steps ...string) Config { return Config{Skip: steps} }

// printed renders a decision, with the flags that it suggests in brackets.
func printed(found findings, err error) string {
	if err != nil {
		return "error: " + err.Error()
	}

	var parts []string
	for _, line := range found.lines {
		parts = append(parts, string(line.Kind)+": "+line.Text.String())
	}
	for _, flag := range found.acceptFlags {
		parts = append(parts, fmt.Sprint(flag))
	}

	return strings.Join(parts, " ")
}

// match compares a whole text with a pattern, in which * stands for any text.
func match(t *testing.T, name, got, pattern string) {
	t.Helper()
	expression := "^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$"
	if !regexp.MustCompile(expression).MatchString(got) {
		t.Errorf("%s:\n got %s\nwant %s", name, got, pattern)
	}
}

func equal[T any](t *testing.T, name string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %v, want %v", name, got, want)
	}
}
