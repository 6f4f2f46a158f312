package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/input"
)

func TestManyCallsAreResolvedFromSavedFiles(t *testing.T) {
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d, dir := newEmptyDesk(t, p), t.TempDir()
		run := func(line string, more ...string) result {
			return d.call(slices.Concat(strings.Fields(line), more, []string{"--why", "x"})...)
		}
		save := func(name, text string) string {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			return filepath.Join(dir, name)
		}
		made := d.courier()
		d.uncertain("order-a", "order-b", "order-c", "order-d")

		run("calls show 1").wants(exitDone, "connection reset by peer", "Body order-a")
		if r := run("dlq redrive --dry-run"); !strings.Contains(r.both, "4 letters of uncertain calls") {
			t.Errorf("no warning:\n%s", r.both)
		}

		each := filepath.Join(dir, "{id}")
		run("calls resolve 1 2 --made", save("1", "\ufeff[1]")).wants(exitUsage, "same answer")
		save("2", "[2,\n]")
		run("calls resolve 1 2 --made", each).wants(exitFailed, "line 2", "--raw")
		save("2", "\xff\xfe[\x002\x00]\x00")
		run("calls resolve 1 2 1 --set-header name=Booked --made", each).wants(exitDone, "call 1: made", "call 2: made")
		d.until("both answers are published", func() bool { return d.depth("courier.answered") == 2 })
		run("dlq collect courier.answered --until-empty --yes").wants(exitDone)
		bodies := ""
		for _, line := range run("dlq list --header name=Booked --json").lines() {
			bodies += run("dlq show --body", itoa(line["id"])).out
		}
		if bodies != "[1][2]" && bodies != "[2][1]" {
			t.Errorf("the answers with the header are %q", bodies)
		}

		run("calls resolve 3 1 --not-made").wants(exitFailed, "call 1 is not uncertain")
		asked := run("calls resolve --consumer courier.book --not-made").wants(exitUsage, "2 calls").askedAfter()
		run("calls resolve --consumer courier.book --not-made --asked-after", asked).wants(exitUsage, "2 calls", "--yes")
		run("calls resolve --consumer courier.book --not-made --yes --asked-after", asked).wants(exitDone)
		d.until("both calls are made again", func() bool { return d.depth("courier.answered") == 2 })
		if got := [4]int{made("order-a"), made("order-b"), made("order-c"), made("order-d")}; got != [4]int{1, 1, 2, 2} {
			t.Errorf("requests: %v", got)
		}

		run("inbox purge courier.book --keep 205m").wants(exitUsage, "retry window") // the last attempt is 10 s later
		run("inbox purge courier.book --keep 206m").wants(exitDone)
		run("calls purge --keep 90d").wants(exitDone, "Deleted 0 calls")
		run("calls purge --keep 1ms").wants(exitUsage, "retry window")
		run("calls purge --keep 1ms --yes").wants(exitDone)
		run("actions").wants(exitDone, "calls purge")

		run("dlq edit 5 --body", save("large", strings.Repeat("x", input.MaxFile+1))).wants(exitFailed, "16 MiB")
		// In this order, because an edit keeps a byte order mark that the body has.
		for _, edit := range []struct{ flag, want string }{{"", "[3]"}, {"--raw", "\ufeff[3]"}} {
			run("dlq edit 5 "+edit.flag+" --body", save("body", "\ufeff[3]")).wants(exitDone)
			if got := run("dlq show 5 --body").out; got != edit.want {
				t.Errorf("edit %s stored %q", edit.flag, got)
			}
		}
	})
}

func TestTypedTimesAreNotMisread(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("stock")
	s.process("stock", "old")
	s.exec(s.place.aged)

	s.call("inbox", "purge", "stock", "--keep", "3m", "--why", "x").wants(exitUsage, "m means minutes", "--yes")
	s.call("inbox", "purge", "stock", "--keep", "3m", "--why", "x", "--yes").wants(exitDone, "Deleted 1 claim")
	s.call("inbox", "horizon", "stock", "2020-12-24 03:00:00Z", "--why", "x").wants(exitFailed, "never moves back")
	s.call("inbox", "horizon", "stock", "2020-12-24 03:00", "--why", "x").wants(exitUsage, "no time zone")
}
