package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAllGroupsAreReleasedWithOneCommand(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	o := newEmptyDesk(t, places[0]).ordered()
	age := func() { o.exec("UPDATE sekali_order_held SET held_at = held_at - 3600000000") }
	for i := range 11 {
		o.send(fmt.Sprint("g", i), 2)
	}
	o.send("broken", 1, 2)
	o.holds(12, 12)
	o.dies("broken/1")

	o.do("order release orders.changes").wants(exitLeft, "Released 0 groups", "--older-than")
	age()
	o.call("order", "release", orderedConsumer, "--dry-run", "--json").wants(exitLeft, `"released":11`, `"dry_run":true`)
	o.call("order", "release", orderedConsumer).wants(exitUsage, "--why")
	o.call("order", "release", orderedConsumer, "--why", "lost").wants(exitUsage, "11 groups", "--yes")
	o.do("order release typo").wants(exitFailed, "no consumer")
	o.holds(12, 12)

	o.do("order release orders.changes").wants(exitLeft, "Released 11 groups", `such as "broken" at number 1: it is a dead letter`)
	o.applied("g10", 2)
	o.holds(1, 1)
	o.call("actions").wants(exitDone, "order-release", "ticket 881")

	o.send("web", 3)
	o.holds(2, 2)
	age()
	form := url.Values{"database": {"shop"}, "consumer": {orderedConsumer}}
	o.browse("", nil, http.StatusOK, "Release 2 groups")
	o.browse("release-all", form, http.StatusConflict)
	form.Set("why", "lost")
	o.browse("release-all", form, http.StatusConflict, "released 1 group", "it is a dead letter")
	o.applied("web", 3)
	o.do("dlq discard --key broken/1").wants(exitLeft)
	o.browse("release-all", form, http.StatusSeeOther)
	o.applied("broken", 2)
}

func TestNoGroupIsReleasedPastAStoredRetry(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	o := newEmptyDesk(t, places[0]).ordered()
	o.send("retried", 2)
	o.holds(1, 1)
	o.exec("UPDATE sekali_order_held SET held_at = held_at - 3600000000")
	o.storeRetry()

	o.do("order release orders.changes").wants(exitLeft, "Released 0 groups", "1 message for a retry")
	o.holds(1, 1)
}

func TestAProducerThatRepeatsNumbersIsRepaired(t *testing.T) {
	t.Parallel()
	o := newEmptyDesk(t, places[0]).ordered()
	o.publishChanges("hit", 1, 2)
	o.publishChanges("spared", 1)
	o.applied("hit", 1, 2)
	o.applied("spared", 1)

	o.exec("DELETE FROM sekali_outbox_numbers")
	o.publishChanges("hit", 3)
	o.until("it is a dead letter", func() bool { return o.count() == 1 })
	o.publishChanges("hit", 4, 5)
	o.until("the later ones are, too", func() bool { return o.count() == 3 })

	const fix = "sekali order release orders.changes --stopped"
	planned := o.call("dlq", "redrive", "--dry-run").wants(exitDone, "would fail again")
	if text := fmt.Sprint(planned); strings.Contains(text, "would be sent") {
		t.Errorf("the dry run promises help: %s", text)
	}
	o.call("dlq", "redrive", "--dry-run", "--json").wants(exitDone, `"fail_again":3`, fix)
	o.call("dlq", "show", "1").wants(exitDone, "a redrive would fail again")
	o.browse("queue?name="+orderedConsumer, nil, http.StatusOK, "0 would be sent back to their queue, 3 would fail again")

	o.call("order", "advance", "stock").wants(exitUsage, "--why")
	o.do("order advance sotck").wants(exitFailed, "check its name")
	o.do("order advance stock --consumer orders.changes").wants(exitUsage, "--stream")
	o.call("order", "advance", "stock", "--dry-run").wants(exitLeft, "Would raise 1 counter of stock, in orders.changes", "they are stopped")

	o.do("order release orders.changes --stopped").wants(exitDone, "Resumed 1 stopped group", "dlq redrive --consumer orders.changes")
	o.do("dlq redrive --consumer orders.changes").wants(exitDone)
	o.applied("hit", 1, 2, 3, 4, 5)
	o.holds(0, 0)
	o.do("order advance stock --json").wants(exitDone, `"raised":1`)
	o.publishChanges("spared", 2)
	o.applied("spared", 1, 2)
}
