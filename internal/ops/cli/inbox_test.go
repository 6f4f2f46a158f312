package cli

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestMigrateCheckAndStats(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		if printed := s.call("migrate", "--print").wants(exitDone).out; !strings.Contains(printed, "CREATE TABLE") {
			t.Errorf("printed no statements: %s", printed)
		}
		s.call("migrate", "--apply", "--json").wants(exitDone).line()
		s.call("inbox", "stats").wants(exitDone, "No consumer is registered yet")
		s.register("stock", "mail")
		s.process("stock", "a", "b")
		s.call("inbox", "check").wants(exitDone, "ok", "2 consumers")
		s.call("inbox", "stats").wants(exitDone, "CONSUMER", "stock", "enforce", "mail")
		line := s.call("inbox", "stats", "stock", "--json").wants(exitDone).line()
		if line["consumer"] != "stock" || line["claims"] != 2.0 || line["splits"] != 0.0 || line["key_rule"] != "header:event_id" || line["service"] != "shop" {
			t.Errorf("stats are %v", line)
		}
		for _, name := range []string{"horizon", "oldest", "newest"} {
			if _, err := time.Parse(time.RFC3339Nano, line[name].(string)); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		s.call("inbox", "stats", "stok").wants(exitFailed, `there is no consumer "stok": there are mail, stock`)
	})
}

func TestExplainSaysWhetherAKeyWasProcessed(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		long := strings.Repeat("k", 300)
		s.register("stock")
		s.process("stock", "a", long)
		s.call("inbox", "show", "stock").wants(exitDone, "header:event_id", "shop", "Horizon")
		s.call("explain", "a").wants(exitDone, "processed at")
		s.call("explain", "b").wants(exitFailed, "not the key of a claim at stock", "nothing is known about this key")
		for _, key := range []string{long, inbox.StoredKey(long)} { // as the message has it, and as it is printed
			claim := s.call("explain", key, "--json").wants(exitDone).line()["claim"].(map[string]any)
			if claim["found"] != true || claim["key"] != inbox.StoredKey(long) {
				t.Errorf("claim is %v", claim)
			}
		}
		s.call("inbox", "show", "other").wants(exitFailed, "there are stock")
		s.register("mail")
		s.call("explain", "a").wants(exitDone, "processed at", "No claim under this key: mail", "keys of their own")
	})
}

func TestForgetLetsTheNextCopyRunAndIsInTheListOfChanges(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.register("stock")
		s.process("stock", "a", "b")
		s.call("inbox", "forget", "stock", "a", "--why", "rolled back, ticket 881").
			wants(exitDone, "Forgotten: a of stock", "Next: the next copy runs again", "sekali dlq redrive --key 'a'")
		if s.claimed("stock", "a") || !s.claimed("stock", "b") {
			t.Error("the wrong claim is gone, or none")
		}
		s.call("inbox", "forget", "stock", "a", "--why", "again").wants(exitFailed, "nothing to forget")
		s.process("stock", "a")
		action := s.call("actions", "--json").wants(exitDone).line()
		if action["action"] != "forget" || action["who"] != "ada" || action["why"] != "rolled back, ticket 881" || action["key"] != "a" {
			t.Errorf("the list has %v", action)
		}
		s.call("actions").wants(exitDone, "forget", "ada", "ticket 881")
	})
}

func TestForgetFindsTheClaimThatAPrintedKeyNames(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("stock")
	long := strings.Repeat("k", 300)
	s.process("stock", long)
	s.call("inbox", "forget", "stock", inbox.StoredKey(long), "--why", "x").wants(exitDone, "Forgotten")
	if s.claimed("stock", long) {
		t.Error("the claim is still there")
	}
	// A producer uses such a text as a key, so it is not clear which one is meant.
	s.process("stock", long, inbox.StoredKey(long))
	s.call("inbox", "forget", "stock", inbox.StoredKey(long), "--why", "x").wants(exitFailed, "the printed form of one claim and the key of another")
}

func TestModeKeyRuleQueueAndHorizonChangeTheRow(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.register("stock")
		s.call("inbox", "mode", "stock", "observe", "--why", "first days").wants(exitDone, "stock observes")
		s.call("inbox", "mode", "stock", "enforce", "--why", "all well", "--json").wants(exitDone)
		s.call("inbox", "accept-key-rule", "stock", "json:/order/id", "--why", "new producer").wants(exitDone, "Next: start the new version")
		s.call("inbox", "accept-key-rule", "stock", "json:/order/id", "--why", "again").wants(exitFailed, "has this key rule already")
		s.call("inbox", "accept-queue", "stock", "stock.v2", "--why", "moved").wants(exitDone, "registers with the queue stock.v2", "Next: start the service")
		s.call("inbox", "accept-queue", "stock", "stock.v2", "--why", "again").wants(exitFailed, "has this queue already")
		s.call("inbox", "horizon", "stock", "now", "--why", "restored").wants(exitDone, "The horizon of stock is", "dlq list --consumer stock --verdict unknown")
		s.call("inbox", "horizon", "stock", "2020-01-01T00:00:00Z", "--why", "x").wants(exitFailed, "it never moves back")
		s.call("inbox", "horizon", "stock", "2999-01-01T00:00:00Z", "--why", "x").wants(exitFailed, "in the future")
		row, _, err := s.box.Consumer(t.Context(), "stock")
		if err != nil || row.KeyRule != "json:/order/id" || row.Queue != "stock.v2" || row.Mode != inbox.Enforce {
			t.Errorf("the row is %+v, %v", row, err)
		}
		if actions := s.call("actions", "--json").lines(); len(actions) != 5 {
			t.Errorf("the list has %d changes, want 5: %v", len(actions), actions)
		}
	})
}

func TestPauseAndResumeAConsumer(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.register("stock")
		s.call("pause", "stock", "--why", "wrong prices").wants(exitDone, "Paused stock", "running handlers finish", "To continue: sekali resume stock")
		if !s.paused("stock") {
			t.Error("it is not paused")
		}
		s.call("inbox", "stats").wants(exitDone, "paused")
		s.call("inbox", "show", "stock").wants(exitDone, "by ada: wrong prices")
		s.call("pause", "stock", "--why", "x").wants(exitFailed, "is already paused", "ada: wrong prices")
		s.call("resume", "stock", "--why", "fixed").wants(exitDone, "Resumed stock", "within 10 s")
		if s.paused("stock") {
			t.Error("it is still paused")
		}
		s.call("resume", "stock", "--why", "x").wants(exitFailed, "is not paused")
	})
}

func TestRenameMovesAllClaims(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.register("stock", "mail")
		s.process("stock", "a", "b")
		s.call("inbox", "rename", "stock", "orders.stock", "--why", "x").wants(exitFailed, "is not paused", "--stopped")
		s.call("pause", "stock", "--why", "x").wants(exitDone)
		early := s.call("inbox", "rename", "stock", "orders.stock", "--why", "x").wants(exitFailed, "--stopped").errText
		both := regexp.MustCompile(`(?s).*paused only (\w+) ago.*try again in (\w+),.*`).ReplaceAllString(early, "$1$2")
		if sum, err := time.ParseDuration(both); err != nil || (sum-205*time.Second).Abs() > time.Second {
			t.Errorf("the times do not add up to 3m25s: %s", early)
		}
		s.call("inbox", "rename", "stock", "mail", "--stopped", "--why", "x").wants(exitFailed, "the name is taken")
		s.call("inbox", "rename", "stock", "orders.stock", "--stopped", "--why", "one name per queue").
			wants(exitDone, "Renamed stock to orders.stock, with 2 claims")
		if !s.claimed("orders.stock", "a") || s.claimed("stock", "a") {
			t.Error("a claim was left behind")
		}
		s.call("inbox", "show", "stock").wants(exitFailed, `consumer "stock" is now called "orders.stock"`)
	})
}

// TestRefusedRenameLeavesTheCalls checks that each call stays with its consumer: without its row, it would be made again.
func TestRefusedRenameLeavesTheCalls(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.register("stock", "mail")
		s.create("calls")
		for _, consumer := range []string{"stock", "mail"} {
			s.exec("INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, until_at, searchable, ahead, state) VALUES ('" + consumer + "', 'of " + consumer + "', '', '', 1, CURRENT_TIMESTAMP, FALSE, 0, 'open')")
		}
		of := func(consumer string) (keys []any) {
			for _, line := range s.call("calls", "list", "--state", "open", "--json").wants(exitDone).lines() {
				if line["consumer"] == consumer {
					keys = append(keys, line["key"])
				}
			}
			return keys
		}
		s.call("inbox", "rename", "stock", "mail", "--stopped", "--why", "x").wants(exitFailed, "the name is taken")
		if got := of("mail"); len(got) != 1 || got[0] != "of mail" {
			t.Errorf("after a refused rename, mail has the calls %v", got)
		}
		s.call("inbox", "rename", "stock", "orders.stock", "--stopped", "--why", "x").wants(exitDone)
		if got := of("orders.stock"); len(got) != 1 || got[0] != "of stock" {
			t.Errorf("after the rename, the consumer has the calls %v", got)
		}
	})
}

func TestPurgeDeletesWhatIsOldEnough(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.register("stock")
		s.process("stock", "old", "young")
		s.exec(s.place.aged)
		line := s.call("inbox", "purge", "stock", "--keep", "24h", "--why", "monthly", "--json").wants(exitDone).line()
		if line["deleted"] != 1.0 || line["looked"] != 2.0 || line["complete"] != true {
			t.Errorf("purged %v", line)
		}
		if s.claimed("stock", "old") || !s.claimed("stock", "young") {
			t.Error("the wrong claim is gone")
		}
		s.call("actions").wants(exitDone, "purge", "ada", "monthly") // as --why promises
		s.exec("DROP TABLE sekali_dead_letters")
		s.call("inbox", "purge", "stock", "--keep", "1d", "--why", "monthly").
			wants(exitDone, "Deleted 0 claims of stock", "there are no dead letters in")
	})
}

func TestOnATerminalItAsksBeforeItDeletes(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("stock")
	s.process("stock", "a")
	s.asks, s.answers = true, "n\n"
	s.call("inbox", "forget", "stock", "a", "--why", "x").wants(exitFailed, "This forgets that stock processed a. Continue? [y/N]", "nothing was done")
	if !s.claimed("stock", "a") {
		t.Error("forgotten after a no")
	}
	s.answers = "y\n"
	s.call("inbox", "forget", "stock", "a", "--why", "x").wants(exitDone, "Forgotten")
}

func TestAConsumerInTwoInboxesMustBeNamedWithItsInbox(t *testing.T) {
	t.Parallel()
	one, two := newShop(t, places[0]), newShop(t, places[0])
	one.register("stock")
	two.register("stock")
	both := caller{t: t, env: []string{"SEKALI_INBOX_A=" + one.dsn, "SEKALI_INBOX_B=" + two.dsn, "SEKALI_WHO=ada"}}
	both.call("pause", "stock", "--why", "x").wants(exitUsage, "is in several inboxes (a, b): choose one with --in")
	both.call("pause", "stock", "--why", "x", "--in", "b").wants(exitDone)
	if one.paused("stock") || !two.paused("stock") {
		t.Error("the wrong one is paused")
	}
}

func TestCheckSaysWhatIsMissing(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.exec("DROP TABLE sekali_consumers")
		for _, args := range [][]string{{"inbox", "check"}, {"inbox", "stats"}} {
			r := s.call(args...)
			if r.exit != exitFailed && r.exit != exitLeft {
				t.Errorf("%v ended with %d", args, r.exit)
			}
			r.wants(r.exit, "sekali_consumers", `run "sekali migrate --apply"`)
			if strings.Contains(r.out+r.errText, ".Migrate") || strings.Contains(r.out+r.errText, "inbox.") {
				t.Errorf("words of Go: %s%s", r.out, r.errText)
			}
		}
	})
}

func TestATableOfAnotherNameIsUsed(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.call("migrate", "--apply", "--table", "handled").wants(exitDone)
	src, err := source.Parse("test", s.dsn)
	if err != nil {
		t.Fatal(err)
	}
	if s.box, err = src.Inbox(t.Context(), s.db, source.Options{Table: "handled", Logger: silent.Logger}); err != nil {
		t.Fatal(err)
	}
	s.register("stock")
	s.process("stock", "a")
	if line := s.call("inbox", "stats", "--table", "handled", "--json").line(); line["claims"] != 1.0 {
		t.Errorf("stats are %v", line)
	}
	if line := s.call("inbox", "stats", "--json").line(); line["claims"] != 0.0 {
		t.Errorf("stats of the default table are %v", line)
	}
}

// A queue is replaced by a new one, for example by a quorum queue. Both get each event for a while.
func TestAQueueThatReplacesAnotherSkipsWhatWasProcessed(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.fix()
	d.declare("orders.v2")
	for _, queue := range []string{d.queue, "orders.v2"} {
		d.publish(queue, "order-1", "x")
	}
	d.processed("order-1")
	d.stop()
	_, err := d.start("orders.v2")
	if err == nil {
		t.Fatal("the new queue was accepted without an operator")
	}
	_, command, ok := strings.Cut(err.Error(), "run: sekali ")
	if !ok {
		t.Fatalf("it does not say what to do: %v", err)
	}
	args := strings.Fields(strings.ReplaceAll(command, "'", ""))[:4]
	d.call(append(args, "--why", "now a quorum queue")...).wants(exitDone, "Accepted: orders.stock")
	if _, err := d.start("orders.v2"); err != nil {
		t.Fatal(err)
	}
	d.publish("orders.v2", "order-2", "x")
	d.processed("order-2")
	d.until("the new queue is empty", func() bool { return d.depth("orders.v2") == 0 })
	if n := d.handled("order-1"); n != 1 {
		t.Errorf("order-1 ran %d times", n)
	}
}

func TestATableHasWholeNames(t *testing.T) {
	t.Parallel()
	s, name := newShop(t, places[0]), strings.Repeat("courier.", 8)+"book"
	s.register(name)
	s.call("inbox", "stats").wants(exitDone, name)

	s.terminal = true
	s.call("inbox", "stats").wants(exitDone, name)
}
