package contract

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// letterOf waits until a job is a waiting dead letter that has died so often, and returns the letter's ID.
func (b *bank) letterOf(j job, deaths int) string {
	b.t.Helper()
	const query = "SELECT coalesce(min(id), 0) FROM sekali_dead_letters WHERE message_key = $1 AND state = 'waiting' AND redrives = $2"

	var id int
	b.until(fmt.Sprintf("%s has died %d times", j.ID, deaths), func() bool {
		id = testkit.Count(b.t, b.db, b.settings.Store.bind(query), j.ID, deaths-1)
		return id != 0
	})

	return strconv.Itoa(id)
}

// onLetter runs a command of "sekali dlq" that changes one letter.
func (b *bank) onLetter(command, id string, flags ...string) {
	b.t.Helper()
	b.must(0, append([]string{"dlq", command, id, "--why", "ticket 7", "--yes"}, flags...)...)
}

// redriveInVain redrives a letter that fails again. The command exits with status 3 if it sees that before it ends.
func (b *bank) redriveInVain(id string) {
	b.t.Helper()
	out, status := b.sekali("dlq", "redrive", id, "--why", "ticket 7", "--yes")
	cameBack := status == 3 && strings.Contains(out, "1 came back")
	if status != 0 && !cameBack {
		b.t.Fatalf("the redrive exits with status %d:\n%s", status, out)
	}
}

// bodyFile writes a job to a file, and returns its path.
func (b *bank) bodyFile(j job) string {
	body, err := json.Marshal(j)
	testkit.Must(b.t, err)
	path := filepath.Join(b.t.TempDir(), "job.json")
	testkit.Must(b.t, os.WriteFile(path, body, 0o600))

	return path
}

// keepSending sends jobs with failures and copies to all accounts, and waits for the jobs of the account d.
func (b *bank) keepSending() {
	b.t.Helper()
	all := withFailures(b.traffic(20, "abcd"))
	b.submit(all...)
	b.offer(all[:4]...)
	b.awaitAll(jobs.Name, all[len(all)-1])
}

// replace kills an instance, and starts another.
func (b *bank) replace(in *instance) {
	b.t.Helper()
	in.Kill()
	b.release()
	b.start()
}

// heldLane gives three accounts a dead letter. One is edited, one is discarded, and one is redriven after a fix.
func heldLane(b *bank) {
	cliPath(b.t) // a trapped message cannot wait for the compiler
	b.start()
	b.start()
	b.keepSending()

	corrected := b.job("a", 100)
	edited := doomed(corrected)
	edited.Amount = 1_000_000
	b.want = append(b.want, corrected)
	b.replace(b.catch(afterDeadLetter, func() { b.offer(edited, edited) }))

	discarded := doomed(b.job("b", 100))
	b.offer(discarded, discarded)
	cured := doomed(b.job("c", 100))
	b.submit(cured)
	b.keepSending()

	first := b.letterOf(edited, 1)
	b.letterOf(discarded, 1)
	b.letterOf(cured, 1)
	b.replace(b.catch(afterDeadLetter, func() { b.redriveInVain(first) }))
	b.keepSending()
	status, _ := b.status(jobs.Name)
	testkit.Says(b.t, status.text, "behind dead letter "+first)

	// The killed instances have left the redrive, and perhaps the job itself, at the front of their lanes, where each runs
	// once more. After the edit, such a run would make a second letter.
	const fronts = "sekali_queued WHERE behind = 0 AND held_for IS NULL AND (lane_name = 'a' OR lane_name LIKE 'redrives%')"
	testkit.Until(b.t, "the interrupted runs have ended", func() bool { return b.count(fronts) == 0 })
	b.onLetter("edit", b.letterOf(edited, 2), "--body", b.bodyFile(corrected))
	b.replace(b.catch(inSlowJob, func() {
		b.onLetter("redrive", first)
		slow := b.job("a", 10)
		slow.Slow = true
		b.submit(slow)
	}))
	b.offer(edited)

	b.onLetter("discard", b.letterOf(discarded, 1))
	b.keepSending()
	b.awaitAll(jobs.Name, b.want[len(b.want)-3]) // the last job of the account b

	b.fix()
	b.onLetter("redrive", b.letterOf(cured, 1))
	b.keepSending()
	b.finish(keyOrder)
}

// heldLaneThenPassing sets PassDeadLetters in a rolling deploy, during which an old instance still holds lanes.
func heldLaneThenPassing(b *bank) {
	old := []*instance{b.start(), b.start()}
	b.settings.PassDeadLetters = true

	var letters []job
	for i, in := range old {
		letter := doomed(b.job("ab"[i:i+1], 100))
		letters = append(letters, letter)
		b.offer(letter)
		b.keepSending()
		b.letterOf(letter, 1)

		b.start()
		in.stop(func() {})
	}
	b.awaitAll(jobs.Name, b.want...)
	testkit.Until(b.t, "no hold is left", func() bool { return b.count("sekali_queued WHERE held_for IS NOT NULL") == 0 })

	b.fix()
	b.redrive()
	b.want = append(b.want, letters...)
	b.finish(keyOrder)
}
