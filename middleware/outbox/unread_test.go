package outbox_test

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// lenient answers as sekaliamqp's publisher does without Publish.Mandatory.
type lenient struct {
	queues    sync.Map // the topics that have one
	byHeaders bool
	tries     atomic.Int64
}

func (l *lenient) PublishEach(_ context.Context, topic string, msgs ...*message.Message) []error {
	l.tries.Add(1)
	errs := make([]error, len(msgs))
	if _, routed := l.queues.Load(topic); !routed {
		for i := range errs {
			errs[i] = &port.OptionalRouteError{Err: broker.ErrNoRoute, ByTopic: !l.byHeaders}
		}
	}

	return errs
}

func (l *lenient) target() port.Named {
	return port.Named{Publisher: l, Name: "watermill", Publishers: relaylease.PublishersOf([]string{""})}
}

// send runs a relay until the outbox is empty. Each call has a new relay, which remembers nothing.
func (r *rig) send(to *lenient, topic string, events int) {
	r.Helper()
	names := make([]string, events)
	for i := range names {
		names[i] = strconv.Itoa(i)
	}
	r.write(topic, names...)

	stop := r.relay(to.target())
	r.empty()
	stop()
}

func (r *rig) wantAside(problems int64, unread string) {
	r.Helper()
	found, err := outboxlink.Of(r.outbox).Unread(r.Context())
	testkit.Must(r, err)

	got := fmt.Sprintf("%v, %d dropped, %d allowed", found.Topics, found.Dropped, found.Allowed)
	if n := r.countAside(); n != problems || got != unread {
		r.Errorf("%d need an operator, want %d; unread: %s, want %s", n, problems, got, unread)
	}
}

func TestATopicsPastDecidesWhetherItsEventsNeedAnOperator(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		r := withoutBroker(t, database).ownedBy("shop")
		to := &lenient{}
		to.queues.Store("orders", true)
		r.send(to, "orders", 1)
		to.queues.Clear()

		r.send(to, "orders", 3)
		r.send(to, "click's?", 2)
		r.wantAside(3, "[{click's? 2 0}], 0 dropped, 0 allowed")

		r.send(&lenient{byHeaders: true}, "orders", 1)
		r.wantAside(3, "[{click's? 2 0} {orders 1 0}], 0 dropped, 0 allowed")

		refused, err := r.outbox.Refused(t.Context(), 0, 10)
		if err != nil || len(refused) != 3 {
			t.Errorf("the web console lists %d messages, want 3: %v", len(refused), err)
		}
	})
}

func TestOnlyNewEventsOfARetiredReaderCountAsUnread(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "sqlite")
	to := &lenient{}
	to.queues.Store("orders", true)
	r.send(to, "orders", 1)
	to.queues.Clear()
	r.send(to, "orders", 2)

	days := strconv.FormatInt((73 * time.Hour).Microseconds(), 10)
	testkit.Exec(t, r.db, "UPDATE sekali_outbox_topics SET routed_at = routed_at - "+days,
		"UPDATE sekali_outbox_aside SET created_at = created_at - "+days)
	testkit.Must(t, r.outbox.Retry(t.Context(), note, 1, 2))
	r.send(to, "orders", 5)

	r.wantAside(2, "[{orders 5 0}], 0 dropped, 0 allowed")
}

// sekali status reports an event that has waited for a minute, however many relays have shared that time.
func TestANewRelayContinuesTheWaitForAFirstReader(t *testing.T) {
	t.Parallel()
	r, _ := withoutBroker(t, "sqlite").configured(outbox.Config{UnroutableWait: 30 * time.Second})
	r.write("clicks", "a")
	waited := strconv.FormatInt((30 * time.Second).Microseconds(), 10)
	testkit.Exec(t, r.db, "UPDATE sekali_outbox SET created_at = created_at - "+waited)

	to := &lenient{}
	stop := r.relay(to.target())
	r.empty()
	stop()

	r.wantAside(0, "[{clicks 1 0}], 0 dropped, 0 allowed")
	if n := to.tries.Load(); n != 1 {
		t.Errorf("the relay has tried the event %d times, want 1", n)
	}
}

// fillUnread adds unread events. topic is an SQL expression, which may use the event's number n.
func (r *rig) fillUnread(topic string, events int) {
	const digits = "(SELECT 0 AS d UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5 " +
		"UNION SELECT 6 UNION SELECT 7 UNION SELECT 8 UNION SELECT 9)"
	numbers := fmt.Sprintf("(SELECT a.d + 10*b.d + 100*c.d + 1000*d.d + 10000*e.d AS n FROM %[1]s a, %[1]s b, %[1]s c, %[1]s d, %[1]s e)", digits)

	testkit.Exec(r, r.db, fmt.Sprintf("INSERT INTO sekali_outbox_aside (event_id, topic, uuid, metadata, payload, created_at, refused_at, reason) "+
		"SELECT 'old', %s, 'old', '', payload, created_at, created_at, '%s' FROM %s numbers, sekali_outbox WHERE n < %d",
		topic, outboxrow.UnreadReason, numbers, events))
}

func TestOnlyTheNewestEventsOfAnUnreadTopicStay(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		r := withoutBroker(t, database)
		to := &lenient{}
		to.queues.Store("clicks", true)
		r.write("clicks", "sample")
		r.fillUnread("'quiet'", 3)
		r.fillUnread("'clicks'", outboxlink.UnreadKept)
		r.send(to, "clicks", 0)
		to.queues.Clear()
		r.send(to, "clicks", 4) // they need an operator, and displace nothing

		to.byHeaders = true
		r.send(to, "clicks", 7)

		r.wantAside(4, "[{clicks 10000 7} {quiet 3 0}], 7 dropped, 0 allowed")
		if n := testkit.Count(t, r.db, "SELECT count(*) FROM sekali_outbox_aside WHERE uuid <> 'old'"); n != 11 {
			t.Errorf("%d of the 11 newest events are left", n)
		}
	})
}

func TestUnreadEventsStayBoundedWhileARelayRunsAndWithEverNewTopics(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := withoutBroker(t, "sqlite")
	r.send(&lenient{}, "clicks", 25_000)
	found, err := outboxlink.Of(r.outbox).Unread(t.Context())
	testkit.Must(t, err)
	if found.Kept < outboxlink.UnreadKept || found.Kept >= 11_000 || found.Kept+found.Dropped != 25_000 {
		t.Errorf("of 25,000 events, %d are kept, and %d dropped", found.Kept, found.Dropped)
	}

	r.write("last", "sample")
	r.fillUnread("'order.' || n", outboxlink.UnreadKeptInAll)
	r.send(&lenient{}, "last", 0)
	if n := testkit.Count(t, r.db, "SELECT count(*) FROM sekali_outbox_aside"); n != outboxlink.UnreadKeptInAll {
		t.Errorf("%d events are kept", n)
	}
}

func TestAllowUnroutableDropsAndCountsEvents(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		r, _ := withoutBroker(t, database).configured(outbox.Config{AllowUnroutable: true})
		r.send(&lenient{}, "clicks", 3)
		r.send(&lenient{}, "views", 2)
		r.wantAside(0, "[], 0 dropped, 5 allowed")
	})
}

func TestUnreadEventsAreKeptOnReleasedTables(t *testing.T) {
	t.Parallel()
	migrated := withoutBroker(t, "sqlite")
	testkit.Exec(t, migrated.db, "DROP TABLE sekali_outbox_topics")
	r, log := migrated.configured(outbox.Config{UnroutableWait: time.Millisecond})

	to := &lenient{}
	to.queues.Store("orders", true)
	r.send(to, "orders", 1)
	to.queues.Clear()
	r.send(to, "orders", 2)

	r.wantAside(0, "[{orders 2 0}], 0 dropped, 0 allowed")
	if strings.Count(log.String(), "sekali_outbox_topics") != 1 || strings.Contains(log.String(), "level=ERROR") {
		t.Errorf("want one warning about the table:\n%s", log)
	}
}

func TestUnreadEventsAreKeptByARoleThatIsOlderThanTheTableOfTopics(t *testing.T) {
	t.Parallel()
	owner := withoutBroker(t, "lib/pq")
	role := testkit.RoleName(t)
	var database, schema string
	testkit.Must(t, owner.db.QueryRow("SELECT current_database(), current_schema()").Scan(&database, &schema))
	testkit.Exec(t, owner.db, "CREATE ROLE "+role+" LOGIN PASSWORD 'secret'",
		"GRANT USAGE ON SCHEMA "+schema+" TO "+role,
		"GRANT ALL ON ALL TABLES IN SCHEMA "+schema+" TO "+role,
		"GRANT ALL ON ALL SEQUENCES IN SCHEMA "+schema+" TO "+role,
		"REVOKE ALL ON sekali_outbox_topics FROM "+role)
	t.Cleanup(func() { testkit.Exec(t, owner.db, "DROP OWNED BY "+role, "DROP ROLE "+role) })

	address, err := url.Parse(testkit.Postgres(t))
	testkit.Must(t, err)
	address.User = url.UserPassword(role, "secret")
	address.Path = database
	address.RawQuery += "&search_path=" + schema
	limited := *owner
	limited.db = testinbox.Open(t, "postgres", address.String())
	r, log := limited.configured(outbox.Config{UnroutableWait: time.Millisecond})

	// The inbox still has the owner's pool, so the owner writes the events.
	send := func(to *lenient, events ...string) {
		owner.write("orders", events...)
		stop := r.relay(to.target())
		r.empty()
		stop()
	}
	to := &lenient{}
	to.queues.Store("orders", true)
	send(to, "routed")
	send(&lenient{}, "a", "b")

	r.wantAside(0, "[{orders 2 0}], 0 dropped, 0 allowed")
	if strings.Count(log.String(), "GRANT") != 1 || strings.Contains(log.String(), "level=ERROR") {
		t.Errorf("want one warning with the privileges:\n%s", log)
	}
}

func TestNoFailureLosesAnEventWithoutAQueue(t *testing.T) {
	t.Parallel()
	eachFault(t, outbox.Config{UnroutableWait: time.Second}, func(t *testing.T, r *faultyRig) {
		testkit.Exec(t, r.db, "DELETE FROM sekali_outbox_topics")
		to := &lenient{}
		to.queues.Store("orders", true)
		r.write("orders", "routed")
		stop := r.relay(to.target())
		time.Sleep(time.Second)
		stop()

		to.queues.Clear()
		r.write("orders", "needed")
		r.write("clicks", "unread")
		testkit.Exec(t, r.db, "UPDATE sekali_outbox SET created_at = created_at - 2000000") // SQLite has the real clock
		r.fault.Arm()
		stop = r.relay(to.target())
		time.Sleep(2 * time.Second)
		r.fault.Disarm()
		time.Sleep(10 * time.Second)
		stop()

		r.wantAside(1, "[{clicks 1 0}], 0 dropped, 0 allowed")
	})
}
