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
	s.program = buildMutant(t, "router/kafka/window.go", mutation{"at.next = min(at.next, offset)", "_ = offset"})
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

// The controls for the storm of lanes: without the option, or without one of the two conditions for reading a queue, a
// single round reorders an account.
func TestTheStormOfLanesSeesAMissingProtection(t *testing.T) {
	const turn = "router/rabbit/turn.go"
	t.Parallel()
	broker := startControlledBroker(t)

	control := func(name string, weaken func(*laneStorm), fault func(*laneStorm, *instance, func())) {
		t.Run(name, func(t *testing.T) {
			testkit.Heavy(t)
			s := newLaneStorm(t, broker, theirQuorumQueue)
			weaken(s)
			s.start()
			s.start()

			s.round(name, func(reader *instance, sendLater func()) { fault(s, reader, sendLater) })
			if s.misordered() == 0 {
				t.Error("the storm proves nothing: no account is out of order")
			}
		})
	}

	control("no lane", func(s *laneStorm) { s.settings.WithoutLane = true }, (*laneStorm).deploy)
	control("no count", func(s *laneStorm) {
		s.program = buildMutant(s.t, turn,
			mutation{"q.Consumers > 0 || mayBeFalse", "mayBeFalse"}, mutation{"q.Consumers == 0", "q.Consumers >= 0"})
	}, (*laneStorm).freezeBeyondLease)
	control("no lease", func(s *laneStorm) { // a slow count is the other sign of a stalled leader
		s.program = buildMutant(s.t, turn,
			mutation{"err == nil && !has", "false && !has"}, mutation{"|| mayBeFalse", "|| false && mayBeFalse"})
	}, (*laneStorm).stall)
}

// mutation replaces a piece of source code.
type mutation struct{ right, wrong string }

// buildMutant returns the binary of these tests with changes to one file, which is given from the checkout's root.
func buildMutant(t *testing.T, file string, mutations ...mutation) string {
	original := filepath.Join("../../../..", file)
	source, err := os.ReadFile(original)
	testkit.Must(t, err)

	changed := string(source)
	for _, m := range mutations {
		if n := strings.Count(changed, m.right); n != 1 {
			t.Fatalf("%s has %q %d times: adapt the mutant", file, m.right, n)
		}
		changed = strings.Replace(changed, m.right, m.wrong, 1)
	}

	program := filepath.Join(t.TempDir(), "mutant")
	mutant, overlay := program+".go", program+".json"
	replacements, err := json.Marshal(map[string]map[string]string{"Replace": {original: mutant}})
	testkit.Must(t, err)
	testkit.Must(t, os.WriteFile(overlay, replacements, 0o600))
	testkit.Must(t, os.WriteFile(mutant, []byte(changed), 0o600))

	testkit.Must(t, compile(program, "test", "-c", "-vet=off", "-overlay", overlay))

	return program
}
