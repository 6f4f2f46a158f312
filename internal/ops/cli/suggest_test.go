package cli

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// pasted returns the arguments that bash makes of the printed command that begins with start. It ends with its line,
// or where the sentence continues.
func (r result) pasted(start string) []string {
	r.t.Helper()
	if _, err := exec.LookPath("bash"); err != nil {
		r.t.Skip(err)
	}

	_, line, found := strings.Cut(r.both, start)
	line, _, _ = strings.Cut(line, "\n")
	line, _, _ = strings.Cut(line, " and")
	bash := exec.Command("bash", "-c", `sekali() { printf '%s\n' "$@"; }; `+start+line)
	bash.Dir = r.t.TempDir()
	out, err := bash.Output()
	if !found || err != nil {
		r.t.Fatalf("paste %q: %v\n%s", start, err, r.both)
	}

	return strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
}

func TestSuggestedCommandsWorkWhenPasted(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])

	for i, text := range []string{`a'$(echo RAN)'b`, "-5", "a\u00a0'\\", strings.Repeat("sekali status $(echo RAN) ", 3) + "x"} {
		d.publish(d.queue, text, "x")
		d.processed(text)
		d.exec(`UPDATE processed_messages SET fingerprint = x'00'`)
		d.publish(d.queue+".dlq", text, "x")
		d.awaitLetters(i + 1)

		forget := d.call("dlq", "show", usage.Number(i+1), "--in", "stock").pasted("sekali --in stock inbox forget")
		redrive := d.call(forget...).wants(exitDone, "Forgotten").pasted("sekali --in stock dlq redrive")
		if !slices.Contains(redrive, text) {
			t.Errorf("key %q became %q", text, redrive)
		}

		d.register(text)
		resume := d.call("pause", "--why", "x", "--", text).wants(exitDone).pasted("sekali resume")
		if other := d.call("status").pasted("sekali resume"); !slices.Equal(other, resume) {
			t.Errorf("status suggests %q, pause %q", other, resume)
		}
		d.call(resume...).wants(exitDone, "Resumed")
	}
}
