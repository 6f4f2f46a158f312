package cli

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func (c caller) typed(text string) result { c.t.Helper(); return c.call(strings.Fields(text)...) }

func (r result) field(name string) (all []string) {
	r.t.Helper()
	for _, line := range r.lines() {
		all = append(all, fmt.Sprint(line[name]))
	}

	return all
}

func (c caller) counts(flags string, want int) {
	c.t.Helper()
	if got := strings.TrimSpace(c.typed("dlq count --collected " + flags).wants(exitDone).out); got != fmt.Sprint(want) {
		c.t.Fatalf("dlq count %s: %s, want %d", flags, got, want)
	}
}

func TestAPlainIDMeansTheLetterOfTheSharedTable(t *testing.T) {
	t.Parallel()
	stock, mail, c := twoServices(t, places[0])
	mail.collects("orders.mail", "order-2")
	shared := newShop(t, places[0])
	shared.collects("orders.mail", "order-1")
	c = c.with("SEKALI_DB=" + shared.dsn)

	if refs := c.typed("dlq list --json").wants(exitDone).field("ref"); !slices.Equal(refs, []string{"shared:1", "mail:2", "mail:1", "stock:1"}) {
		t.Errorf("the newest first: %v", refs)
	}
	if ids := c.typed("dlq list --json").wants(exitDone).field("id"); !slices.Equal(ids, []string{"1", "mail:2", "mail:1", "stock:1"}) {
		t.Errorf("a script that passes on these ids would change other letters: %v", ids)
	}
	c.typed("dlq redrive --as-new --verdict new --dry-run").wants(exitFailed, "shared:1 and mail:1", "processed twice")
	c.typed("dlq redrive shared:1 --as-new --verdict new --dry-run").wants(exitFailed, "shared:1 and mail:1", "processed twice")
	c.typed("--in mail dlq redrive mail:1 --as-new --verdict new --dry-run").wants(exitFailed, "mail:1 and shared:1", "processed twice")
	c.typed("--in shared dlq redrive --as-new --dry-run").wants(exitUsage, "leave out --in", "shared:7")
	c.asOperator("ada").sees("send pick=mail:1&option=as-new&why=x", http.StatusConflict, "mail:1 and shared:1")
	c.typed("--in mail dlq park 1 --why x").wants(exitDone, "1 is taken for shared:1")
	c.counts("--state parked --in shared", 1)
	c.counts("--state parked", 1)
	c.typed("dlq show 2").wants(exitDone, "mail:2")

	stock.exec("ALTER TABLE sekali_dead_letters RENAME COLUMN envelope TO other")
	c.typed("dlq reopen 1 --why x").wants(exitDone, "1 letter reopened")
	c.typed("dlq park 2 --why x").wants(exitFailed, "of stock is unreachable", "mail:2")
}

func TestADatabaseThatIsNotReadIsNeverEmpty(t *testing.T) {
	t.Parallel()
	stock := newShop(t, places[0])
	stock.register("orders.stock")
	hidden := newShop(t, places[0])
	hidden.exec("ALTER TABLE sekali_dead_letters RENAME COLUMN envelope TO other")

	gone := stock.with("SEKALI_INBOX_MAIL=" + filepath.Join(t.TempDir(), "gone.db"))
	lines := []string{"dlq count --fail-over 0", "dlq list", "dlq kinds", "dlq runs", "actions", "dlq discard --all --why x",
		"inbox purge orders.stock --keep 30d --why x"}
	for c, lines := range map[*caller][]string{
		&gone: append(lines, "calls list", "outbox list", "order list"),
		new(stock.with("SEKALI_INBOX_MAIL=" + hidden.dsn)): lines,
	} {
		for _, line := range lines {
			if r := c.typed(line).wants(exitFailed); !strings.Contains(strings.ToLower(r.errText), "mail") ||
				strings.HasPrefix(r.out, "No ") || strings.HasPrefix(r.out, "0") {
				t.Errorf("%s:\n%s", line, r.both)
			}
		}
	}
}

const setAside = "INSERT INTO sekali_outbox_aside (event_id, topic, uuid, metadata, payload, created_at, refused_at, reason) " +
	"VALUES ('e', 'nowhere', 'u', '', 'x', 0, 0, 'no queue')"

func TestTwoNamesForOneDatabaseCountOnce(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		s := newShop(t, p)
		s.register("orders.stock")
		s.collects("orders.stock", "order-1")
		s.create("outbox")
		c := s.with("SEKALI_INBOX_POST=" + s.respelled())

		for _, line := range []string{"inbox stats", "dlq list", "outbox list"} {
			c.typed(line + " --json").wants(exitDone).line()
		}
		c.typed("inbox check --allow-loss-on-crash").wants(exitDone, "the same as inbox stock")
		c.typed("pause orders.stock --why x").wants(exitDone)
		c.typed("actions --json").wants(exitDone).line()
		c.typed("dlq show post:1").wants(exitDone, "new: it was never processed")
	})
}

func TestOutboxesOfAllDatabasesAreCovered(t *testing.T) {
	t.Parallel()
	stock, mail, c := twoServices(t, places[0])
	for _, s := range []*shop{stock, mail, mail} {
		s.create("outbox")
		s.exec(setAside)
	}

	c.typed("outbox list").wants(exitDone, "mail:1", "mail:2", "stock:1", "Waiting to be sent in stock")
	c.typed("outbox show 2").wants(exitDone, "sekali outbox retry mail:2")
	c.typed("outbox discard 1 --why x").wants(exitUsage, "mail:1 or stock:1")
	c.typed("outbox discard --all --yes --why x --db "+stock.dsn).wants(exitDone, "1 message discarded", "only the database of --db")
	stock.exec(setAside)
	c.typed("outbox retry --all --yes").wants(exitDone, "3 messages retried")
}

// The guards look into the service's own table, also while --db names an empty one.
func TestGuardsSeeTheLettersOfAServicesOwnTable(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	o := newEmptyDesk(t, places[0]).ordered()
	o.send("broken", 1, 2)
	o.holds(1, 1)
	o.dies("broken/1")
	c := o.with("SEKALI_DB="+newShop(t, places[0]).dsn, "SEKALI_INBOX_MAIL="+newShop(t, places[0]).dsn)

	c.typed("order list").wants(exitDone, "It is a dead letter: sekali dlq show stock:1")
	c.typed("order skip "+orderedConsumer+" broken 1 --yes --why x").wants(exitFailed, "dead letter stock:1")
	c.typed("dlq discard stock:1 --why x").wants(exitLeft, "sekali --in stock order skip")

	o.register("other")
	o.process("other", "old")
	o.collects("other", "old")
	o.exec(o.place.aged)
	c.typed("inbox purge other --keep 1d --yes --why x").wants(exitDone, "Kept for open dead letters: 1")
}

func TestAResolvedCallIsSentFromItsServicesOwnTable(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newEmptyDesk(t, places[0])
	made := d.courier()
	d.uncertain("a")
	other := newShop(t, places[0])
	other.create("calls")
	c := d.with("SEKALI_DB="+other.dsn, "SEKALI_INBOX_MAIL="+other.dsn)

	c.typed("calls list").wants(exitDone, "stock:1")
	c.typed("calls show 1").wants(exitDone, "Its dead letter stock:1", "calls resolve stock:1")
	c.typed("calls resolve stock:1 --not-made --why x").wants(exitDone, "in stock")
	d.until("the call is made again", func() bool { return made("a") == 2 })
}
