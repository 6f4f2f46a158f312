//go:build long

package contract

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The control: the storm's first fault is enough to expose a wrong position.
func TestKafkaStormLosesARecordIfACommitPassesIt(t *testing.T) {
	testkit.Heavy(t)
	s := newKafkaStorm(t, startKafka(t))
	s.program = buildMutant(t, "router/kafka/window.go", "at.next = min(at.next, offset)", "_ = offset")
	s.startAll()

	s.killInSlowJob()
	s.finish()
	if effects := s.effects(jobs.Name); effects[s.jobs[0].ID] > 0 {
		t.Error("the storm proves nothing: the mutant has not lost the unfinished record")
	}
}

// The control for the order: the storm's retries are enough to reorder a key.
func TestKafkaStormReordersKeysWithoutLanes(t *testing.T) {
	testkit.Heavy(t)
	s := newKafkaStorm(t, startKafka(t))
	s.settings.Address += "&lanes=false"
	s.start()

	s.sendRound(false)
	s.finish()
	if s.checkEffects(); s.misordered() == 0 {
		t.Error("the storm proves nothing: it reorders no key without lanes")
	}
}

// buildMutant returns the binary of these tests with one change to a file, which is given from the checkout's root.
func buildMutant(t *testing.T, file, right, wrong string) string {
	original := filepath.Join("../../../..", file)
	source, err := os.ReadFile(original)
	testkit.Must(t, err)
	if n := strings.Count(string(source), right); n != 1 {
		t.Fatalf("%s has %q %d times: adapt the mutant", file, right, n)
	}

	program := filepath.Join(t.TempDir(), "mutant")
	mutant, overlay := program+".go", program+".json"
	replacements, err := json.Marshal(map[string]map[string]string{"Replace": {original: mutant}})
	testkit.Must(t, err)
	testkit.Must(t, os.WriteFile(overlay, replacements, 0o600))
	testkit.Must(t, os.WriteFile(mutant, []byte(strings.Replace(string(source), right, wrong, 1)), 0o600))

	testkit.Must(t, compile(program, "test", "-c", "-vet=off", "-overlay", overlay))

	return program
}
