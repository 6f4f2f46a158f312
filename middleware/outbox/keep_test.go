package outbox_test

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

const keptBroker = "o'hare /?"

// keeping is a rig whose own outbox, and so its relay, does not have KeepSent.
type keeping struct {
	*rig

	store *recovery.Store
	log   *testkit.Log
	sent  chan *message.Message
	// before runs before each publish, and can fail it.
	before func() error
}

func newKeeping(t *testing.T, database string) *keeping {
	t.Helper()
	k := &keeping{rig: &rig{TB: t}, log: new(testkit.Log), sent: make(chan *message.Message, 100)}
	k.db, k.box = testinbox.New(t, database)
	testkit.Must(t, outbox.Migrate(t.Context(), k.db))
	testkit.Must(t, recovery.Tables.Migrate(t.Context(), k.db))
	k.outbox = k.writer(0)

	var err error
	k.store, err = outboxlink.Of(k.outbox).Recovery.Store(t.Context())
	testkit.Must(t, err)

	return k
}

func (k *keeping) writer(keep time.Duration) *outbox.Outbox {
	k.Helper()
	o, err := outbox.Open(k.Context(), k.db, outbox.Config{KeepSent: keep, Service: "shop", Logger: k.log.Logger()})
	testkit.Must(k, err)

	return o
}

func (k *keeping) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	if k.before != nil {
		if err := k.before(); err != nil {
			return slices.Repeat([]error{err}, len(msgs))
		}
	}
	for _, msg := range msgs {
		k.sent <- msg
	}

	return make([]error, len(msgs))
}

func (k *keeping) VirtualHost() string { return keptBroker }

func (k *keeping) write(o *outbox.Outbox, topic, id string, body []byte) {
	k.Helper()
	testkit.Must(k, o.In(k.db).Publish(topic, message.NewMessage(id, body)))
}

func (k *keeping) sql(text string, args ...any) {
	k.Helper()
	testkit.Must(k, k.store.DB.Write(k.Context(), func(q *sqldb.Tx) error {
		q.Exec(text, args...)
		return nil
	}))
}

// kept reads all pages.
func (k *keeping) kept(f recovery.SentFilter) (all []recovery.Sent, ids []string) {
	k.Helper()
	for {
		page, err := k.store.SentPage(k.Context(), f)
		if testkit.Must(k, err); len(page) == 0 {
			return all, ids
		}
		for _, m := range page {
			all, ids, f.After = append(all, m), append(ids, m.Message.Metadata.Get("event_id")), m.ID
		}
	}
}

func TestAnyRelayKeepsTheMarkedMessagesAsItSentThem(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		k := newKeeping(t, database)
		hour, day := k.writer(time.Hour), k.writer(24*time.Hour)
		k.write(day, "a b", "first", []byte(strings.Repeat("x", 10_000)))
		k.write(k.outbox, "a b", "unmarked", []byte("{}"))
		k.write(hour, "c", "tombstone", nil)
		k.write(day, "a b", "third", []byte("{}"))
		for id, header := range map[string]string{
			"retry": wire.HeaderQueue, "replayed": wire.HeaderReplay, "reply": wire.HeaderReply, "by'hand": "other",
		} {
			k.sql("INSERT INTO sekali_outbox (event_id, topic, uuid, metadata, payload) VALUES (?, 'c', '', ?, ?)",
				id, url.Values{wire.MetadataKeep: {"3600"}, header: {"c"}}.Encode(), []byte{})
		}
		k.relay(k)
		k.empty()

		sent := make(map[string]*message.Message)
		for range len(k.sent) {
			msg := <-k.sent
			if sent[msg.Metadata.Get("event_id")] = msg; msg.Metadata[wire.MetadataKeep] != "" {
				t.Errorf("the marker was sent: %v", msg.Metadata)
			}
		}
		all, ids := k.kept(recovery.SentFilter{Bodies: true, Limit: 3})
		same(t, "kept", ids, []string{"first", "tombstone", "third", "by'hand"})
		for i, m := range all {
			want := sent[ids[i]]
			if !m.Message.Equals(want) || !maps.Equal(m.Message.Metadata, want.Metadata) || (m.Message.Payload == nil) != (want.Payload == nil) ||
				m.Broker != keptBroker || time.Since(m.At).Abs() > time.Minute {
				t.Errorf("kept %+v with %v, sent %v", m, m.Message.Metadata, want.Metadata)
			}
		}

		var periods []string
		testkit.Must(t, k.store.DB.Read(t.Context(), func(q *sqldb.Tx) {
			q.Each(func(scan func(...any)) {
				var micros time.Duration
				scan(&micros)
				periods = append(periods, (1000 * micros).Round(time.Minute).String())
			}, "SELECT "+q.Time("keep_until")+" - "+q.Time("sent_at")+" FROM sekali_sent ORDER BY id")
		}))
		same(t, "periods", periods, []string{"24h0m0s", "1h0m0s", "24h0m0s", "1h0m0s"})
	})
}

func TestSentPagesSelectTopicsAndPeriodsAcrossGapsInIDs(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		k := newKeeping(t, database)
		at := func(minute int) time.Time { return time.Date(2020, 1, 1, 0, minute, 0, 0, time.UTC) }
		for i, minute := range []int{1, 4, 3, 5, 7, 6, 9} { // two relays can swap ids and times
			k.sql("INSERT INTO sekali_sent (id, event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until) "+
				"VALUES (?, ?, ?, '', '', ?, 'b', ?, ?)",
				1+i*i*i*5000, fmt.Sprint(minute), []string{"a+b", "c"}[minute/7], []byte{}, at(minute), time.Hour)
		}

		for want, f := range map[string]recovery.SentFilter{
			"1 4 3 5 7 6 9": {},
			"4 3 5 6":       {Since: at(3), Until: at(7), Limit: 1},
			"4 3 5 7 6":     {Since: at(2), Until: at(8)},
			"7 9":           {Topics: []string{"c"}},
			"5 6":           {Topics: []string{"a b"}, Since: at(5)},
			"":              {Since: at(10)},
		} {
			_, ids := k.kept(f)
			same(t, fmt.Sprint(f), ids, strings.Fields(want))
		}

		topics, err := k.store.Topics(t.Context(), at(2))
		testkit.Must(t, err)
		want := []recovery.SentTopic{
			{Topic: "a b", Broker: "b", Count: 4, Oldest: at(3), Newest: at(6)},
			{Topic: "c", Broker: "b", Count: 2, Oldest: at(7), Newest: at(9)},
		}
		same(t, "topics", []string{fmt.Sprint(topics)}, []string{fmt.Sprint(want)})
	})
}
