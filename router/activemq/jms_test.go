package activemq_test

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/service"
)

// shop is a service beside a Java client. Its table of effects has no key, so that a doubled one shows.
type shop struct {
	*service.App

	t    *testing.T
	db   *sql.DB
	java *jms.Client
	log  *testkit.Log
	name string // for a queue

	url, parameters string
}

func newShop(t *testing.T, parameters string, c service.Config) *shop {
	t.Parallel()
	return shopOn(t, server{testkit.ActiveMQURL(t), testkit.ActiveMQOpenWireURL(t)}, parameters, c)
}

func shopOn(t *testing.T, on server, parameters string, c service.Config) *shop {
	s := &shop{t: t, url: on.url, java: jms.New(t, on.openWire), log: new(testkit.Log), name: testkit.Name(t)}
	s.db = testkit.Pool(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
	testkit.Exec(t, s.db, "CREATE TABLE effects (item text, n bigint)")
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(s.log)
		}
	})
	s.open(parameters, c)

	return s
}

func (s *shop) open(parameters string, c service.Config) {
	c.Name, c.Migrate, c.Logger = cmp.Or(c.Name, "shop"), true, s.log.Logger()
	c.Router.Stack.Delays = []time.Duration{10 * time.Millisecond}
	app, err := service.Open(s.t.Context(), pginbox.Database(s.db, pginbox.Config{}), s.url+parameters, c)
	testkit.Must(s.t, err)
	s.t.Cleanup(func() { app.Close() })
	s.App, s.parameters = app, parameters
}

func (s *shop) record(ctx context.Context, o order) error {
	_, err := s.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1, $2)", o.Item, o.N)
	return err
}

func (s *shop) start() (stop func()) {
	return testkit.Serve(s.t, s)
}

func (s *shop) count(from string) int { return testkit.Count(s.t, s.db, "SELECT count(*) FROM "+from) }

func (s *shop) waitFor(from string, n int) {
	s.t.Helper()
	testkit.Until(s.t, fmt.Sprint(from, " has ", n, " rows"), func() bool { return s.count(from) >= n })
}

func text(item string) jms.Message {
	return jms.Message{Kind: jms.Text, Body: `{"item": "` + item + `"}`}
}

func TestJavaMessagesTakeEffectOnceUnderTheirJMSMessageID(t *testing.T) {
	s := newShop(t, "", service.Config{})
	var broken atomic.Bool
	broken.Store(true)
	service.Handle(s.App, service.Topic[order]{Name: s.name}, func(ctx context.Context, o order) error {
		if err := s.record(ctx, o); err != nil || !broken.Load() {
			return err
		}
		return inbox.RetryAfter(errors.New("broken"), time.Millisecond)
	}, service.Options{MaxAttempts: 2})
	stop := s.start()

	const item = "lämp 📦"
	body := fmt.Sprintf(`{"item": %q, "n": %d}`, item, math.MaxInt64)
	ids := s.java.SendAll("queue://"+s.name, []jms.Message{
		{Kind: jms.Text, Body: body},
		{Kind: jms.Text, Body: body, Compress: true},
		{Kind: jms.Bytes, Body: []byte(body)},
		{Kind: jms.Map, Body: map[string]any{"item": "007", "n": int64(math.MaxInt64)}},
	})
	s.waitFor("sekali_dead_letters", len(ids))

	broken.Store(false)
	b := connect(t, testkit.ActiveMQURL(t), activemq.Config{})
	_, err := s.Letters().Redrive(t.Context(), b.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{All: true, VirtualHost: b.Name()}})
	testkit.Must(t, err)
	s.waitFor("effects", len(ids))
	waitForCount(t, b, s.name, 0)
	stop()

	whole := s.count(fmt.Sprintf("effects WHERE item IN ('%s', '007') AND n = %d", item, math.MaxInt64))
	if all := s.count("effects"); whole != len(ids) || all != len(ids) {
		t.Errorf("%d effects, of which %d are right: want %d", all, whole, len(ids))
	}
	for _, id := range ids {
		claims, err := s.Inbox().Lookup(t.Context(), inbox.Claim{Consumer: s.name, Key: id})
		if err != nil || !claims[0].Found {
			t.Errorf("there is no claim of %s (%v)", id, err)
		}
	}
}

func TestAHandlerSeesTheFieldsOfJMSAndCanReply(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t, "", service.Config{})
	service.Handle(s.App, service.Topic[order]{Name: s.name, Type: "Placed"}, func(ctx context.Context, _ order) error {
		var seen []string
		for _, name := range []string{"amqp-correlation-id", "amqp-priority", "count", "destination", "a:b"} {
			seen = append(seen, service.Header(ctx, name))
		}
		return service.Topic[[]string]{Name: service.Header(ctx, "amqp-reply-to")}.Publish(ctx, s.App, seen)
	}, service.Options{})
	s.start()

	request := text("lamp")
	request.Type, request.CorrelationID, request.Priority, request.ReplyTo = "Placed", "c:1", 7, "queue://"+s.name+".answers"
	request.Properties = map[string]any{"count": 3, "destination": "Jakarta", "a:b": "c:\r\nd"}
	s.java.Send("queue://"+s.name, request)

	reply, _ := s.java.Receive(request.ReplyTo, "", patience)
	if want := `["c:1","7","3","Jakarta","c:\r\nd"]`; reply.Body != want {
		t.Errorf("the reply is %+v, want %s", reply, want)
	}
}

func TestJavaReadsWhatTheOutboxSends(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t, "", service.Config{})
	s.start()

	events := service.Topic[order]{
		Name: s.name, Type: "Placed", EventID: func(order) string { return "order:1" },
		Metadata: map[string]string{
			"tenant": "a:b\nc", "amqp-correlation-id": "c", "amqp-priority": "6", "amqp-expiration": "600000", "JMSXGroupID": "g",
		},
	}
	raw := service.Topic[[]byte]{Name: s.name}
	testkit.Must(t, s.InTx(t.Context(), func(ctx context.Context) error {
		return errors.Join(events.Publish(ctx, s.App, order{Item: "lämp 📦"}), raw.Publish(ctx, s.App, []byte{0, 255}))
	}))

	event, _ := s.java.Receive("queue://"+s.name, "event_id = 'order:1' AND JMSType = 'Placed'", patience)
	left := time.Until(time.UnixMilli(event.Expiration))
	if event.Kind != jms.Text || event.Body != `{"item":"lämp 📦","n":0}` || event.NonPersistent || event.CorrelationID != "c" ||
		event.Priority != 6 || left < 5*time.Minute || left > 10*time.Minute ||
		event.Properties["tenant"] != "a:b\nc" || event.Properties["JMSXGroupID"] != "g" {
		t.Errorf("the event is %+v", event)
	}
	if got, _ := s.java.Receive("queue://"+s.name, "", patience); got.Kind != jms.Bytes || !reflect.DeepEqual(got.Body, []byte{0, 255}) {
		t.Errorf("the bytes are %+v", got)
	}
}

func TestAnEventWaitsForTheFirstQueueOfItsVirtualTopic(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t, "", service.Config{PubSub: true})
	s.start()
	testkit.Must(t, s.InTx(t.Context(), func(ctx context.Context) error {
		return service.Topic[order]{Name: s.name}.Publish(ctx, s.App, order{Item: "lamp"})
	}))
	s.log.Line(t, "Consumer.*.VirtualTopic."+s.name)

	if got, _ := s.java.Receive("queue://Consumer.mail.VirtualTopic."+s.name, "", patience); got.Body != `{"item":"lamp","n":0}` {
		t.Errorf("the first consumer got %+v", got)
	}
}

// unreadable are the messages that STOMP cannot carry.
var unreadable = []jms.Message{
	{Kind: jms.Stream, Body: []any{"lamp", int64(1)}},
	{Kind: jms.Object, Body: jms.Order{ID: "7"}},
	{Kind: jms.Object, Body: `{"item": "object"}`},
	{Kind: jms.Map, Body: map[string]any{"item": "bell\a"}},
	{Kind: jms.Empty},
}

func TestWhatSTOMPCannotCarryStaysInTheBroker(t *testing.T) {
	testkit.FullOnly(t)
	for name, c := range map[string]struct {
		topic, parameters, stays string // NAME is replaced
		nonPersistent            bool
	}{
		"shared dead letter queue": {topic: "NAME", stays: "ActiveMQ.DLQ"},
		"own dead letter queue":    {topic: "individual.NAME", parameters: "?dlq=DLQ.*", stays: "DLQ.individual.NAME"},
		"no dead letter queue":     {topic: "NAME", parameters: "?dlq=none", stays: "NAME"},
		"not persistent":           {topic: "NAME", stays: "NAME", nonPersistent: true},
		"virtual topic":            {topic: "VirtualTopic.NAME", stays: "Consumer.shop.VirtualTopic.NAME"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t, c.parameters, service.Config{})
			topic, stays := strings.Replace(c.topic, "NAME", s.name, 1), strings.Replace(c.stays, "NAME", s.name, 1)
			service.Handle(s.App, service.Topic[[]byte]{Name: topic}, func(ctx context.Context, body []byte) error {
				return s.record(ctx, order{Item: string(body)})
			}, service.Options{Concurrency: 1}) // so they fill the prefetch
			s.start()

			to := "queue://" + topic
			if strings.HasPrefix(topic, "VirtualTopic.") {
				to = "topic://" + topic
			}
			var sent []jms.Message
			for _, m := range unreadable {
				m.NonPersistent = c.nonPersistent
				sent = append(sent, m)
			}
			ids := s.java.SendAll(to, append(sent, text("lamp")))
			s.waitFor("effects", 1)

			for i, want := range unreadable {
				s.log.Line(t, "cannot be read over STOMP", ids[i], "queue="+stays+" stays_in="+stays) // by consumer or collector
				got, _ := s.java.Receive("queue://"+stays, "JMSMessageID = '"+ids[i]+"'", patience)
				if got.Kind != want.Kind || !reflect.DeepEqual(got.Body, want.Body) {
					t.Errorf("%s has %+v, want %+v", stays, got, want)
				}
			}
			if effects, letters := s.count("effects"), s.count("sekali_dead_letters"); effects != 1 || letters != 0 {
				t.Errorf("%d effects and %d letters, want only the effect of the text", effects, letters)
			}
		})
	}
}

func TestAnObjectAmongManyMapsBlocksNothing(t *testing.T) {
	t.Parallel()
	java, queue, log := jms.New(t, testkit.ActiveMQOpenWireURL(t)), testkit.Name(t), new(testkit.Log)
	var sent []jms.Message
	for i := range 40 {
		if sent = append(sent, jms.Message{Kind: jms.Map, Body: map[string]any{"n": i}}); i == 25 {
			sent = append(sent, unreadable[:3]...)
		}
	}
	java.SendAll("queue://"+queue, sent)

	b := connect(t, testkit.ActiveMQURL(t)+"?dlq=none", activemq.Config{Logger: log.Logger()})
	next := subscribe(t, b, queue, broker.SubscriberConfig{})
	for seen := map[string]bool{}; len(seen) < 40; {
		msg := next()
		if seen[string(msg.Payload)] = true; !strings.HasPrefix(string(msg.Payload), `{"n":`) {
			t.Fatalf("got %q", msg.Payload)
		}
	}
	waitForCount(t, b, queue, 3)
	log.Line(t, "is made again") // the object came while the broker transformed
}

func TestEveryTypeOfAMapKeepsItsValue(t *testing.T) {
	t.Parallel()
	java, queue := jms.New(t, testkit.ActiveMQOpenWireURL(t)), testkit.Name(t)
	java.SendAll("queue://"+queue, []jms.Message{{Kind: jms.Map, Body: map[string]any{
		"a": " 1\r\n<&>ü ", "b": true, "c": jms.Char('x'), "d": 1e-300, "e": "", "f": float32(0.1), "g": int8(-1), "h": int16(2),
		"i": nil, "j": []byte(strings.Repeat("\xff", 60)), "k": map[string]any{"l": []any{"m", 1}},
	}}, {Kind: jms.Map, Body: map[string]any{}}})

	next := subscribe(t, connect(t, testkit.ActiveMQURL(t), activemq.Config{}), queue, broker.SubscriberConfig{})
	for _, want := range []string{
		`{"a":" 1\r\n<&>ü ","b":true,"c":"x","d":1.0E-300,"e":"","f":0.1,"g":-1,"h":2,"i":null,"j":"` +
			strings.Repeat("/", 80) + `","k":{"l":["m",1]}}`,
		`{}`,
	} {
		if got := next().Payload; string(got) != want {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}

func TestATextWithNULArrivesWhole(t *testing.T) {
	t.Parallel()
	java, queue := jms.New(t, testkit.ActiveMQOpenWireURL(t)), testkit.Name(t)
	const body = "a\x00b\x00\nc📦"
	java.SendAll("queue://"+queue, []jms.Message{{Kind: jms.Text, Body: body}, {Kind: jms.Text, Body: body, Compress: true}})

	next := subscribe(t, connect(t, testkit.ActiveMQURL(t), activemq.Config{}), queue, broker.SubscriberConfig{})
	for range 2 {
		if got := next().Payload; string(got) != body {
			t.Errorf("got %q", got)
		}
	}
}

func TestTheServiceCollectsOnlyItsOwnLettersOfTheBroker(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t, "", service.Config{})
	service.Handle(s.App, service.Topic[order]{Name: s.name}, s.record, service.Options{})

	expiring := text("late")
	expiring.TimeToLive = time.Millisecond
	other := s.name + ".other"
	ours, theirs := s.java.Send("queue://"+s.name, expiring), s.java.Send("queue://"+other, expiring)
	s.java.Receive("queue://"+other, "", 100*time.Millisecond) // the broker notices when it would deliver
	b := connect(t, testkit.ActiveMQURL(t), activemq.Config{})
	waitForCount(t, b, b.DeadLetterQueues(other)[1], 1)

	s.start()
	s.waitFor("sekali_dead_letters", 1)
	letter, err := s.Letters().Get(t.Context(), 1)
	testkit.Must(t, err)
	if letter.Queue != s.name || letter.Key != ours || !strings.Contains(letter.Error, "Expired") {
		t.Errorf("the letter is %+v", letter)
	}

	_, err = s.Letters().Redrive(t.Context(), b.ToQueues(), dlq.RedriveConfig{ // no attempt proves that it is new
		Filter: dlq.Filter{All: true, VirtualHost: b.Name()}, AcceptUnknown: true, Note: dlq.Note{Who: "test", Why: "it expired"},
	})
	testkit.Must(t, err)
	s.waitFor("effects", 1)
	if _, ok := s.java.Receive("queue://ActiveMQ.DLQ", "JMSMessageID = '"+theirs+"'", patience); !ok {
		t.Error("the letter of another queue was taken")
	}
}

func TestANullPropertyIsAbsent(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t, "", service.Config{})
	service.Handle(s.App, service.Topic[order]{Name: s.name}, s.record, service.Options{})
	s.start()

	m := text("lamp")
	m.Properties = map[string]any{"event_id": nil}
	s.java.SendAll("queue://"+s.name, []jms.Message{m, m})
	waitForCount(t, connect(t, testkit.ActiveMQURL(t), activemq.Config{}), s.name, 0)

	if n := s.count("effects"); n != 2 {
		t.Errorf("two messages have %d effects", n)
	}
}

func TestAPropertyThatClaimsALongerBodyBlocksNothing(t *testing.T) {
	for _, length := range []int{len(`{"item": "odd"}`) + 2, 9999, math.MaxInt32} {
		t.Run(fmt.Sprint(length), func(t *testing.T) {
			t.Parallel()
			java, queue, log := jms.New(t, testkit.ActiveMQOpenWireURL(t)), "individual."+testkit.Name(t), new(testkit.Log)
			odd := text("odd")
			odd.Properties = map[string]any{"content-length": length}
			ids := java.SendAll("queue://"+queue, []jms.Message{odd, text("lamp")})

			b := connect(t, testkit.ActiveMQURL(t)+"?dlq=DLQ.*", activemq.Config{Timeout: 3 * time.Second, Logger: log.Logger()})
			if got := subscribe(t, b, queue, broker.SubscriberConfig{})(); got.UUID != ids[1] {
				t.Errorf("got %q", got.Payload)
			}
			log.Line(t, ids[0], "stays_in=DLQ."+queue)
			if got, _ := java.Receive("queue://DLQ."+queue, "", patience); got.Body != odd.Body {
				t.Errorf("the dead letter is %+v", got)
			}
		})
	}
}

func TestMapsAloneBreakNoConnection(t *testing.T) {
	t.Parallel()
	java, queue, log := jms.New(t, testkit.ActiveMQOpenWireURL(t)), testkit.Name(t), new(testkit.Log)
	ids := java.SendAll("queue://"+queue, slices.Repeat([]jms.Message{{Kind: jms.Map, Body: map[string]any{"n": 1}}}, 60))

	b := connect(t, testkit.ActiveMQURL(t), activemq.Config{Logger: log.Logger()})
	next := subscribe(t, b, queue, broker.SubscriberConfig{Prefetch: 8})
	for seen := map[string]bool{}; len(seen) < len(ids); {
		seen[next().UUID] = true
	}
	if log.String() != "" {
		t.Errorf("the log has %s", log)
	}
}

func TestWithoutTheAuditEachServiceGetsTheLetterOfAnExpiredEvent(t *testing.T) {
	t.Parallel()
	java, topic := jms.New(t, testkit.ActiveMQOpenWireURL(t)), "VirtualTopic.individual."+testkit.Name(t)
	queues := []string{"Consumer.mail." + topic, "Consumer.stock." + topic}
	for _, queue := range queues {
		java.Receive("queue://"+queue, "", 0) // creates it
	}

	expiring := text("late")
	expiring.TimeToLive = 2 * time.Second // it must reach the queues
	id := java.Send("topic://"+topic, expiring)

	b := connect(t, testkit.ActiveMQURL(t), activemq.Config{})
	for _, queue := range queues {
		testkit.Until(t, "the event has expired", func() bool { return len(java.Browse("queue://"+queue, "", 0)) == 0 })
		java.Receive("queue://"+queue, "", 100*time.Millisecond)
		if got := subscribe(t, b, "DLQ."+queue, broker.SubscriberConfig{Queues: true})(); got.UUID != id {
			t.Errorf("got the letter %q", got.UUID)
		}
	}
}

func TestRetriesFollowTheirConsumerToItsNewQueue(t *testing.T) {
	s := newShop(t, "", service.Config{})
	service.Handle(s.App, service.Topic[order]{Name: s.name}, func(context.Context, order) error {
		return inbox.RetryAfter(errors.New("not yet"), time.Hour)
	}, service.Options{})
	stop := s.start()
	s.java.Send("queue://"+s.name, text("lamp"))
	s.waitFor("sekali_queued", 1)
	stop()

	queue, note := "Consumer.shop.VirtualTopic."+s.name, inbox.Note{Who: "test", Why: "fan-out", Stopped: true}
	_, err := s.Inbox().Rename(t.Context(), s.name, queue, note)
	testkit.Must(t, err)
	_, err = s.Inbox().Change(t.Context(), queue, inbox.Change{Queue: new("/activemq/" + queue)}, note)
	testkit.Must(t, err)
	testkit.Exec(t, s.db, "UPDATE sekali_queued SET due_at = now()")

	s.open("", service.Config{PubSub: true})
	service.Handle(s.App, service.Topic[order]{Name: s.name}, s.record, service.Options{})
	s.start()
	s.waitFor("effects", 1)
}

func TestEachBodyTypeIsHandledOrSurvivesWholeOnActiveMQ6(t *testing.T) {
	t.Parallel()
	s := shopOn(t, server{testkit.ActiveMQ6URL(t), testkit.ActiveMQ6OpenWireURL(t)}, "?dlq=DLQ.*", service.Config{})
	queue := "individual." + s.name
	service.Handle(s.App, service.Topic[order]{Name: queue}, s.record, service.Options{})
	stop := s.start()

	ids := s.java.SendAll("queue://"+queue, unreadable)
	s.java.SendAll("queue://"+queue, []jms.Message{
		text("ä"), {Kind: jms.Bytes, Body: []byte(`{"item": "ä"}`)},
		{Kind: jms.Map, Body: map[string]any{"item": jms.Char('ä')}},
	})
	s.waitFor("effects WHERE item = 'ä'", 3)
	stop()

	for i, want := range unreadable {
		got, _ := s.java.Receive("queue://DLQ."+queue, "JMSMessageID = '"+ids[i]+"'", patience)
		if got.Kind != want.Kind || !reflect.DeepEqual(got.Body, want.Body) {
			t.Errorf("the dead letter is %+v, want %+v", got, want)
		}
	}
}
