//go:build long

package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// threeServices share a broker, and have a database and a queue each. Their letters are still in the broker: 1 of
// billing, 21 of mail and 2 of stock.
func threeServices(t *testing.T) (all []*desk, c caller) {
	t.Helper()
	url := testkit.NewVirtualHost(t)
	c = caller{t: t, env: []string{"SEKALI_AMQP_URL=" + url, "SEKALI_WHO=ada"}}
	at := []place{places[1], places[2], places[0]}

	for i, name := range []string{"billing", "mail", "stock"} {
		d := &desk{shop: newShop(t, at[i]), url: url, queue: "orders." + name, bad: true, runs: make(map[string]int)}
		d.channel = testkit.Channel(t, url)
		d.stop = d.startHandWired()

		n := []int{1, 21, 2}[i]
		for j := range n {
			d.publish(d.queue, fmt.Sprint("order-", j+1), "for "+name)
		}
		d.until("the letters are in the DLQ", func() bool { return d.depth(d.queue+".dlq") == n })
		all, c = append(all, d), c.with("SEKALI_INBOX_"+strings.ToUpper(name)+"="+d.dsn)
	}

	return all, c
}

func TestEveryCommandCoversThreeDatabases(t *testing.T) {
	t.Parallel()
	desks, c := threeServices(t)

	c.typed("dlq redrive --ramp --dry-run").wants(exitDone, "Dry run in billing", "Dry run in mail", "21 would be collected")
	c.typed("dlq collect orders.billing.dlq orders.mail.dlq orders.stock.dlq --until-empty").wants(exitDone, "Collected 21 letters")
	c.counts("--in mail", 21)
	c.typed("dlq count --fail-over 0").wants(exitLeft, "24 dead letters")
	c.typed("status").wants(exitLeft, "21 dead letters")
	if in := c.typed("dlq kinds --json").wants(exitDone).field("in"); !slices.Equal(in, []string{"mail", "stock", "billing"}) {
		t.Errorf("kinds in %v", in)
	}
	pagesAreTheWholeList(t, c, "", 24)
	pagesAreTheWholeList(t, c, "--oldest --text MAIL", 21)

	c.typed("dlq show 21").wants(exitDone, "for mail", "sekali dlq redrive mail:21")
	c.typed("dlq show 2").wants(exitUsage, "mail:2 or stock:2")
	c.typed("dlq discard 21 1 --why x").wants(exitUsage, "billing:1 or mail:1 or stock:1")
	c.typed("dlq show stock:2").wants(exitDone, "for stock")
	c.typed("dlq show post:2").wants(exitUsage, "there are: billing, mail, stock")
	c.typed("dlq list --queue typo").wants(exitFailed, "orders.billing, orders.mail, orders.stock")

	c.typed("dlq park --all --why x --limit 23").wants(exitUsage, "23 letters (1 in billing, 21 in mail, 1 in stock)")
	c.typed("dlq park --all --why x --limit 3 --yes").wants(exitDone, "3 letters parked")
	c.counts("--state parked --in mail", 2)
	c.typed("dlq reopen --state parked --why x").wants(exitDone, "3 letters reopened")
	c.typed("dlq edit mail:3 stock:1 --set-header a=b --why x").wants(exitDone, "2 letters edited")
	c.counts("--header a=b", 2)
	c.typed("erase order-2 --why x").wants(exitDone, "2 dead letters")
	c.typed("dlq discard --key order-21 --why x").wants(exitDone, "1 letter discarded")
	c.typed("dlq purge --keep 1ms --yes --why x").wants(exitDone, "Deleted 1 letter")

	for _, d := range desks {
		d.fix()
	}
	c.typed("dlq redrive --all --why x").wants(exitUsage, "21 letters (1 in billing, 19 in mail, 1 in stock)")
	first := c.typed("dlq redrive --all --limit 5 --yes --json --why x").wants(exitDone)
	if sent := first.field("sent"); !slices.Equal(sent, []string{"1", "4"}) {
		t.Errorf("the runs sent %v", sent)
	}
	c.typed("dlq redrive --all --ramp --yes --why x").wants(exitDone, "in mail", "in stock")
	c.counts("", 0)
	for i := range 20 {
		if key := fmt.Sprint("order-", i+1); i != 1 {
			if desks[1].processed(key); desks[1].handled(key) != 1 {
				t.Errorf("%s ran %d times", key, desks[1].handled(key))
			}
		}
	}

	if in := c.typed("dlq runs --limit 3 --json").wants(exitDone).field("in"); !slices.Equal(in, []string{"stock", "mail", "mail"}) {
		t.Errorf("runs in %v", in)
	}
	c.typed("dlq runs "+first.field("run")[1]).wants(exitDone, "in mail", "4 processed")
	c.typed("dlq list --state all --queue orders.billing").wants(exitDone, "(sent again 1 time)")
	c.typed("pause orders.mail --why once").wants(exitDone, "wait in queue orders.mail.")
	actions := c.typed("actions").wants(exitDone, "parked in billing", "parked in mail")
	if n := strings.Count(actions.out, "once"); n != 1 {
		t.Errorf("the pause is listed %d times:\n%s", n, actions.out)
	}
}

// pagesAreTheWholeList follows --after, as the list prints it.
func pagesAreTheWholeList(t *testing.T, c caller, flags string, n int) {
	t.Helper()
	whole := c.typed("dlq list --json --limit 0 " + flags).wants(exitDone).field("ref")

	var paged []string
	for after := ""; len(paged) <= n; {
		page := c.typed("dlq list --json --limit 9 " + after + " " + flags).wants(exitDone)
		paged = append(paged, page.field("ref")...)
		next := regexp.MustCompile(`--after '?([^')]+)`).FindStringSubmatch(page.errText)
		if next == nil {
			break
		}
		after = "--after " + next[1]
	}
	if len(whole) != n || !slices.Equal(paged, whole) {
		t.Errorf("%s: the pages have\n%v, and the whole list\n%v", flags, paged, whole)
	}
}
