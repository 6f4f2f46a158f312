//go:build long

package cli

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func (k *keeping) spawn(args ...string) *process {
	k.t.Helper()
	return (&desk{shop: &shop{t: k.t, caller: k.caller}}).spawn(args...)
}

// traffic places an order at each tick, until stop is called.
func (k *keeping) traffic(every time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(k.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for tick := time.Tick(every); ctx.Err() == nil; <-tick {
			if err := k.publish(context.WithoutCancel(ctx), 1); err != nil {
				k.t.Error(err)
			}
		}
	})
	stop = func() { cancel(); running.Wait() }
	k.t.Cleanup(stop)

	return stop
}

func TestAReplayThatIsKilledAndResumedChangesNothingMore(t *testing.T) {
	t.Parallel()
	k := newKeeping(t)
	k.place(600)
	k.settled()
	k.restore(0)
	k.startStock()

	random := rand.New(rand.NewPCG(42, 1))
	for i := range 5 {
		goal := k.effects() + 1 + random.IntN(40)
		p := k.spawn("replay", "--rate", "50", "--why", "restored", "--yes")
		testkit.Until(t, "some have arrived", func() bool { return k.effects() >= goal })
		if i == 4 {
			p.interrupt().wants(exitLeft, "interrupted after", "run the same command again")
			break
		}
		testkit.Must(t, p.command.Process.Kill())
		p.wait()
	}
	if k.effects() == k.placed {
		t.Fatal("nothing is left to resume")
	}

	first, second := k.spawn("replay", "--why", "twice", "--yes"), k.spawn("replay", "--why", "twice", "--yes")
	first.wait().wants(exitDone)
	second.wait().wants(exitDone)
	k.settled()
	k.call("replay", "--why", "again").wants(exitDone, "nothing to replay")

	testkit.Until(t, "the outbox is empty", func() bool { return testkit.Count(t, k.db, "SELECT count(*) FROM sekali_outbox") == 0 })
	k.place(1) // behind all copies
	k.settled()
	k.call("reconcile").wants(exitDone, "601 processed, 0 missing")
}

func TestALargeReplayWaitsForItsConsumerAndSaysSo(t *testing.T) {
	t.Parallel()
	k := newKeeping(t)
	k.stopStock()
	k.place(6000)
	_, err := testkit.Channel(t, k.url).QueuePurge(keepingQueue, false)
	testkit.Must(t, err)

	waiting := k.caller
	waiting.interruptAt = "start or resume it"
	waiting.call("replay", "--why", "lost", "--yes").wants(exitLeft, "has yet to handle 5000", "interrupted after 5000 of 6000")
	if n := testkit.Count(t, k.db, "SELECT count(*) FROM sekali_outbox"); n != 5000 {
		t.Fatalf("%d messages are in its outbox", n)
	}

	testkit.Exec(t, k.db, "DELETE FROM sekali_outbox")
	p := k.spawn("replay", "--why", "lost", "--yes")
	testkit.Until(t, "it waits again", func() bool { return testkit.Count(t, k.db, "SELECT count(*) FROM sekali_outbox") == 5000 })
	k.startStock()
	p.wait().wants(exitDone, "replayed 6000")
	k.settled()
}

func TestUnderTrafficReconcileListsExactlyWhatIsLost(t *testing.T) {
	t.Parallel()
	k := newKeeping(t)
	k.stopStock()
	k.handlerDelayed = 100 * time.Millisecond // 40 a second
	k.startStock()
	reconcile := func() result { return k.call("reconcile", "--json", "--grace", "5s") }

	// A backlog that is older than the grace period drains.
	k.place(500)
	stop := k.traffic(200 * time.Millisecond)
	testkit.Until(t, "the backlog is gone", func() bool {
		reconcile().wants(exitDone)
		return k.effects() > 550
	})
	stop()
	k.settled()

	lost := k.restore(k.placed - 60)
	stop = k.traffic(100 * time.Millisecond)
	for range 10 {
		if got := reconcile().wants(exitLeft).missing(); !slices.Equal(got, lost) {
			t.Fatalf("after a restore it lists %q, want %q", got, lost)
		}
	}

	k.startStock()
	testkit.Until(t, "later orders show the loss", func() bool {
		got := reconcile().missing()
		if len(got) > len(lost) || !slices.Equal(got, lost[:len(got)]) {
			t.Fatalf("it lists %q, want %q", got, lost)
		}
		return len(got) == len(lost)
	})

	k.call("replay", "--why", "restored", "--yes").wants(exitDone)
	reconcile().wants(exitDone)
	stop()
	k.settled()
	reconcile().wants(exitDone)
}

// peakMemory returns the highest resident size of a process so far, in MB. Rusage would include that of its parent.
func peakMemory(pid int) int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if m := regexp.MustCompile(`VmHWM:\s*(\d+) kB`).FindSubmatch(status); m != nil {
		kB, _ := strconv.Atoi(string(m[1]))
		return kB >> 10
	}

	return 0
}

// measure runs reconcile as a process, and fails unless it reports these words.
func (k *keeping) measure(words string) (took time.Duration, peak int) {
	k.t.Helper()
	var out strings.Builder
	command := exec.CommandContext(k.t.Context(), os.Args[0], "reconcile")
	command.Env, command.Stdout, command.Stderr = append(append(os.Environ(), k.env...), "SEKALI_TEST_COMMAND=1"), &out, &out

	begun, ended := time.Now(), make(chan error)
	testkit.Must(k.t, command.Start())
	go func() { ended <- command.Wait() }()
	for tick := time.Tick(20 * time.Millisecond); ; {
		select {
		case <-tick:
			peak = max(peak, peakMemory(command.Process.Pid))
		case <-ended:
			testkit.Says(k.t, out.String(), words)
			k.t.Logf("its own CPU time: %s", command.ProcessState.UserTime()+command.ProcessState.SystemTime())
			return time.Since(begun), peak
		}
	}
}

// It logs the ratio of the times, which depends on the machine.
func TestReconcileOfAMillionIsExactInBoundedMemory(t *testing.T) {
	if peakMemory(os.Getpid()) == 0 {
		t.Skip("this system does not tell the memory of a process")
	}
	k := newKeeping(t)
	k.place(1)
	k.settled()
	k.stopStock()

	took, have := make(map[string][]time.Duration), 1
	for _, n := range []int{100_000, 1_000_000} {
		series := fmt.Sprintf("generate_series(%d, %d) n", have+1, n)
		testkit.Exec(t, k.ordersDB, "INSERT INTO sekali_sent (event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until) "+
			"SELECT md5(n::text), topic, md5(n::text), metadata, convert_to(repeat('x', 200), 'UTF8'), broker, clock_timestamp(), keep_until "+
			"FROM (SELECT topic, metadata, broker, keep_until FROM sekali_sent ORDER BY id LIMIT 1) s, "+series+" ORDER BY n",
			"VACUUM ANALYZE sekali_sent")

		claimed := 1
		for _, c := range []struct {
			name string
			upTo int
		}{{"nine in ten missing", n / 10}, {"all claimed", n}} {
			testkit.Exec(t, k.db, fmt.Sprintf("INSERT INTO processed_messages (consumer_name, message_key, fingerprint, content_print) "+
				"SELECT consumer_name, md5(n::text), fingerprint, content_print FROM processed_messages, generate_series(%d, %d) n "+
				"WHERE message_key = 'order-1' ON CONFLICT DO NOTHING", claimed+1, c.upTo), "VACUUM ANALYZE processed_messages", "CHECKPOINT")
			claimed = c.upTo

			d, peak := k.measure(fmt.Sprintf("%d processed, %d missing", claimed, n-claimed))
			took[c.name] = append(took[c.name], d)
			if t.Logf("%d messages, %s: %s, %d MB", n, c.name, d.Round(time.Millisecond), peak); peak >= 256 {
				t.Errorf("it needs %d MB", peak)
			}
		}
		have = n
	}

	for name, d := range took {
		t.Logf("%s: %.1f times as long", name, d[1].Seconds()/d[0].Seconds())
	}
}
