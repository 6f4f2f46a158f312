package cli

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// put publishes a message of a group as the broker moves one: without a word from its consumer.
func (o *orderedDesk) put(queue, group string, number int64) {
	o.must(o.channel.PublishWithContext(o.t.Context(), "", queue, true, false, amqp.Publishing{Headers: amqp.Table{
		"event_id": group + "/moved", "sekali_group": group, "sekali_number": number,
		"x-death": []any{amqp.Table{"queue": orderedConsumer, "reason": "delivery_limit"}},
	}}))
}

// storeRetry lets a message wait for an hour, of which its group has no note.
func (o *orderedDesk) storeRetry() {
	uri, err := amqp.ParseURI(o.url)
	o.must(err)
	table, err := queued.Open(o.t.Context(), o.db)
	o.must(err)

	retry := queued.Row{Message: message.NewMessage("retried", nil)}
	o.must(queued.NewQueue(table, uri.Vhost, orderedConsumer).Put(o.t.Context(), time.Hour, retry))
}

func TestAMessageThatCanStillComeIsNotSkipped(t *testing.T) {
	t.Parallel()
	o := newEmptyDesk(t, places[0]).ordered()
	skip := func(rest string) result {
		return o.call(append(strings.Fields("order skip orders.changes "+rest), "--why", "ticket 881")...)
	}
	form := func(group string) url.Values {
		return url.Values{"database": {"shop"}, "consumer": {orderedConsumer}, "group": {group}, "number": {"3"}, "why": {"lost"}}
	}
	for _, group := range []string{"killed", "uncollected", "retried", "web"} {
		o.send(group, 1, 3)
		o.applied(group, 1)
	}
	o.send("broken", 1, 2)
	o.holds(5, 5)
	o.dies("broken/1")

	o.put(orderedConsumer+".dlq", "killed", 2)
	o.dies("killed/moved")
	skip("killed 2 --yes").wants(exitFailed, "is dead letter 2")
	o.call("order", "list").wants(exitDone, "sekali dlq show 2")
	o.browse("release", form("killed"), http.StatusConflict, "is dead letter 2")
	o.browse("letter?id=2", nil, http.StatusOK, "sekali order skip orders.changes killed 2")
	o.do("dlq discard 2").wants(exitLeft, "sekali order skip orders.changes killed 2")
	o.call("dlq", "show", "2").wants(exitDone, "sekali order skip orders.changes killed 2")
	skip("killed 2").wants(exitDone)

	o.storeRetry()
	o.call("order", "list").wants(exitDone, "1 message for a retry")
	skip("retried 2").wants(exitUsage, "retry", "--yes")
	web := form("web")
	o.browse("release", web, http.StatusConflict, "retry")
	o.holds(4, 4)
	skip("retried 2 --yes").wants(exitDone, "warning")
	web.Set("anyway", "yes")
	o.browse("release", web, http.StatusSeeOther)
	o.holds(2, 2)

	o.halt()
	o.exec("DELETE FROM sekali_queued")
	o.put(orderedConsumer+".dlq", "uncollected", 2)
	o.until("it is in the dead letter queue", func() bool { return o.depth(orderedConsumer+".dlq") == 1 })
	skip("uncollected 2 --yes").wants(exitFailed, "uncollected dead letter", "sekali dlq collect")

	// Without the broker, the consumer's own note of a failure is all that is known.
	o.env = slices.DeleteFunc(o.env, func(v string) bool { return strings.HasPrefix(v, "SEKALI_AMQP_URL=") })
	o.exec("DELETE FROM sekali_dead_letters")
	skip("broken 1").wants(exitUsage, "has failed", "--yes")
	skip("uncollected 2").wants(exitDone, "--amqp")
}

func TestAGroupThatGotAZeroIsReleased(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	o := newEmptyDesk(t, places[0]).ordered()
	o.send("axon", 0)
	o.dies("axon/0")
	o.send("axon", 1, 2)
	o.holds(1, 2)

	o.call("order", "list", "--json").wants(exitDone, `"waits_for":0`, `"letter":1`)
	o.do("order skip orders.changes axon 0").wants(exitFailed, "is dead letter 1")
	o.do("order skip orders.changes other 0").wants(exitUsage, "waits for number 1")
	o.do("dlq discard 1").wants(exitLeft, "sekali order skip orders.changes axon 0")
	o.do("order skip orders.changes axon 0").wants(exitDone)
	o.applied("axon", 1, 2)
}
