package memory_test

// These tests share the limit of the process, so they are not parallel.

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/sekali-mq/sekali/internal/base/memory"
)

func TestAccountsShareTheLimitButNoneStarves(t *testing.T) {
	const half = memory.Limit / 2
	var broker, table memory.Account

	if !broker.TryTake(half) || !table.TryTake(half) {
		t.Fatal("two halves do not fit")
	}
	if broker.TryTake(memory.Small + 1) {
		t.Error("a large body fits above the limit")
	}
	if !broker.TryTake(memory.Small) {
		t.Error("a small body waits")
	}

	table.Release(half)
	if !table.TryTake(2 * memory.Limit) {
		t.Fatal("an empty account waits")
	}
	table.Release(2 * memory.Limit)
	broker.Release(half)
}

func TestTakeWaitsForAReleaseInAnyAccount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const half = memory.Limit / 2
		var broker, table memory.Account
		broker.TryTake(half)
		table.TryTake(half)

		ended, end := context.WithCancel(t.Context())
		end()
		if broker.Take(ended, half) {
			t.Fatal("a body was counted above the limit")
		}

		taken := make(chan bool, 1)
		go func() { taken <- broker.Take(t.Context(), half) }()
		synctest.Wait()
		if len(taken) > 0 {
			t.Fatal("Take has not waited")
		}

		table.Release(half)
		if !<-taken {
			t.Error("Take has given up")
		}
		broker.Release(half)
		broker.Release(half)
	})
}

// spoolRig has a spool that has taken bodies of the sizes in bodySizes, and has passed none on.
type spoolRig struct {
	sent    []*[]byte
	in      chan *[]byte
	out     <-chan *[]byte
	dropped int
	log     strings.Builder
}

// Only the first of the large bodies fits into a spool's share of the memory.
var bodySizes = []int{memory.Limit / 2, memory.Small + 1, memory.Small, 0, memory.Small + 2}

func bodyOf(i int) []byte { return bytes.Repeat([]byte{byte(i)}, bodySizes[i]) }

func fillSpool(ctx context.Context) *spoolRig {
	r := &spoolRig{in: make(chan *[]byte)}
	r.out = memory.Spool[*[]byte]{
		Body:   func(msg **[]byte) *[]byte { return *msg },
		Drop:   func(*[]byte) { r.dropped++ },
		Logger: slog.New(slog.NewTextHandler(&r.log, nil)),
	}.Start(ctx, r.in)

	for i := range bodySizes {
		msg := new(bodyOf(i))
		r.sent = append(r.sent, msg)
		r.in <- msg
	}
	synctest.Wait()

	return r
}

func (r *spoolRig) wantAllInOrder(t *testing.T) {
	t.Helper()
	close(r.in)

	i := 0
	for msg := range r.out {
		if !bytes.Equal(*msg, bodyOf(i)) {
			t.Errorf("message %d has another body, of %d bytes", i, len(*msg))
		}
		i++
	}
	if i != len(bodySizes) || r.dropped > 0 {
		t.Errorf("%d messages came, and %d were dropped", i, r.dropped)
	}
}

func wantNothingCounted(t *testing.T) {
	t.Helper()
	var account memory.Account
	for range 2 {
		if !account.TryTake(memory.Limit / 2) {
			t.Fatal("the spool still counts a body")
		}
	}
	account.Release(memory.Limit / 2)
	account.Release(memory.Limit / 2)
}

func TestASpoolKeepsTheBodiesThatDoNotFitOutsideOfTheMemory(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("TMPDIR", folder)

	synctest.Test(t, func(t *testing.T) {
		r := fillSpool(t.Context())
		for i, want := range []int{bodySizes[0], 0, bodySizes[2], 0, 0} {
			if got := len(*r.sent[i]); got != want {
				t.Errorf("message %d has %d bytes in memory, want %d", i, got, want)
			}
		}
		if files, _ := os.ReadDir(folder); len(files) > 0 {
			t.Errorf("a crash would leave %v behind", files)
		}

		r.wantAllInOrder(t)
		wantNothingCounted(t)
	})
}

func TestASpoolWithoutADiskLosesNothing(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))

	synctest.Test(t, func(t *testing.T) {
		r := fillSpool(t.Context())
		r.wantAllInOrder(t)
		if n := strings.Count(r.log.String(), "set TMPDIR"); n != 1 {
			t.Errorf("%d warnings in %q", n, &r.log)
		}
	})
}

func TestASpoolThatEndsDropsWhatWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		r := fillSpool(ctx)
		cancel()
		synctest.Wait()

		if _, open := <-r.out; open || r.dropped != len(bodySizes) {
			t.Errorf("%d messages were dropped, and the spool is open: %t", r.dropped, open)
		}
		wantNothingCounted(t)
	})
}
