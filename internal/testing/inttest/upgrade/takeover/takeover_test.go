//go:build long

package takeover

import (
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const confirmed = ".stock (kafka): handed back, and nothing is left"

func TestAConsumerIsReplacedRolledBackAndReplacedAgain(t *testing.T) {
	testkit.KafkaURL(t)
	cli := filepath.Join(t.TempDir(), "sekali")
	build := exec.CommandContext(t.Context(), "go", "build", "-C", "../../../../..", "-o", cli, "./cmd/sekali")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the CLI: %v\n%s", err, out)
	}

	for name, old := range map[string]program{
		"sarama": saramaRole.Command, "Spring": spring("classic"), "Spring on the new protocol": spring("consumer"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, cli)
			for range replicas {
				w.startPod(old)
			}
			stopTraffic := w.traffic()
			defer stopTraffic()
			w.awaitReader("old")

			w.takeOver()
			redriven := w.rollBack(old)
			w.forEachConsumer("offsets take-over CONSUMER")
			w.takeOver()
			w.undoWithoutTheSteps(old, name != "sarama")

			stopTraffic()
			w.audit(redriven)
		})
	}
}

func (w *world) takeOver() {
	w.awaitOldMembers()
	before := w.count("effects WHERE who = 'new'")
	w.rollOut(sekaliRole.Command, func() {
		w.awaitStatus("waits to take over")
		w.awaitReader("old")
		if w.count("effects WHERE who = 'new'") != before {
			w.t.Fatal("both programs have read")
		}
	})
	w.awaitReader("new")
	w.awaitStatus("Status: Healthy")
}

// rollBack begins with a lane behind a retry, a dead letter, and a handler that hangs below finished records. It
// returns the letter's number.
func (w *world) rollBack(old program) (redriven int) {
	w.fail(0, "retry")
	redriven = w.fail(1, "dead")
	w.await("sekali_queued WHERE behind = 1", 1)
	w.fail(2, "hang")

	w.forEachConsumer("offsets hand-back CONSUMER")
	w.await("sekali_offsets WHERE stopped = 'handed-back'", 1)
	for range replicas {
		w.endOldestPod(syscall.SIGKILL)
	}
	w.exec("DELETE FROM faults WHERE kind = 'hang'")
	for range replicas {
		w.startPod(sekaliRole.Command)
	}

	w.await("sekali_offsets WHERE stopped = 'handed-back'", w.count("sekali_offsets"))
	status := w.awaitStatus("Left: 1 dead letter")
	if !strings.Contains(status, "stored message") || strings.Contains(status, confirmed) {
		w.t.Fatal("the status overlooks the blocked lane or the letter: ", status)
	}

	w.exec("DELETE FROM faults")
	w.change("inbox retry-now " + w.Topics[0] + ".stock")
	w.change("dlq redrive --yes --queue " + w.Topics[1] + ".stock")
	for _, topic := range w.Topics {
		w.awaitStatus(topic + confirmed)
	}

	w.rollOut(old, func() { w.awaitReader("old") })
	w.awaitStatus(confirmed)

	return redriven
}

// undoWithoutTheSteps rolls the old consumer out at once. The next take-over then needs an operator. admitted
// says that Kafka lets the old consumer join beside Sekali.
func (w *world) undoWithoutTheSteps(old program, admitted bool) {
	w.rollOut(old, func() {
		if admitted {
			w.awaitStatus("without a hand-back")
		}
	})
	w.awaitReader("old")
	w.awaitStatus("2 consumers not running")

	w.awaitOldMembers()
	w.rollOut(sekaliRole.Command, func() { w.awaitStatus("without a hand-back") })
	w.await("sekali_offsets WHERE stopped = 'group-ahead'", w.count("sekali_offsets WHERE next_offset > 0"))
	w.awaitStatus("If another consumer has handled them")
	w.forEachConsumer("offsets accept CONSUMER group-ahead --yes")
	w.awaitReader("new")
}
