package keys

import (
	"bytes"
	"compress/gzip"
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const rule = "header:event_id, cloudevents, json:/order/id, message-id"

// sent is one copy of an event.
type sent struct {
	ID      string
	Headers map[string]string
	Body    []byte
}

func upper(event, id string) sent {
	return sent{id, map[string]string{"EVENT_ID": event}, []byte("{}")}
}

func knative(source, id string) sent {
	return sent{id, map[string]string{"specversion": "1.0", "source": source, "id": id}, []byte("{}")}
}

// forms returns different events whose released key is their message ID.
func forms(t *testing.T, name string) []sent {
	t.Helper()

	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	_, err := w.Write([]byte(`{"order":{"id":"z` + name + `"}}`))
	testkit.Must(t, err)
	testkit.Must(t, w.Close())

	structured := map[string]string{"content-type": "application/cloudevents+json"}
	return []sent{
		upper("a"+name, name+"1"),
		{name + "2", nil, zipped.Bytes()},
		{name + "3", nil, []byte(`{"total":NaN,"order":{"id":"n` + name + `"}}`)},
		{name + "4", structured, []byte("\ufeff" + `{"source":"/shop","id":"` + name + `"}`)},
		{name + "5", map[string]string{"amqp-type": "amqp-1.0"}, amqpString(`{"order":{"id":"j` + name + `"}}`)},
	}
}

// amqpString is the body that RabbitMQ delivers for a short string of AMQP 1.0.
func amqpString(text string) []byte {
	return append([]byte{0, 'S', 'w', 0xa1, byte(len(text))}, text...)
}

func (s sent) message() *message.Message {
	msg := message.NewMessage(s.ID, s.Body)
	for name, value := range s.Headers {
		msg.Metadata.Set(name, value)
	}
	return msg
}

// rig is a consumer that counts the runs of its handler.
type rig struct {
	t       *testing.T
	name    string
	box     *inbox.Inbox
	handler message.HandlerFunc
	inside  func(ctx context.Context) error
	runs    atomic.Int32
	log     bytes.Buffer

	// claims is box without its ledger of calls.
	claims *inbox.Inbox
	// sendPrevious sends to an earlier release: to the process of the previous one, or else to sendLinked for format 8.
	sendPrevious func(sent) error
}

func newRig(t *testing.T, box *inbox.Inbox) *rig {
	t.Helper()

	r := &rig{t: t, name: t.Name(), box: box, inside: func(context.Context) error { return nil }}
	r.claims = box
	r.sendPrevious = r.sendLinked
	key, err := inbox.ParseKey(rule)
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: r.name, Queue: r.name, KeyRule: rule}))

	once, err := stack.NewIdempotent(box, middleware.Config{Consumer: r.name, Key: key})
	testkit.Must(t, err)
	r.handler = once.Middleware(func(msg *message.Message) ([]*message.Message, error) { return nil, r.run(msg.Context()) })
	return r
}

func (r *rig) inBatches() *rig {
	key, err := inbox.ParseKey(rule)
	testkit.Must(r.t, err)
	batches, err := stack.New(r.box, r, stack.Options{
		Config: stack.Config{Consumer: r.name, Key: key}, Delayer: r.Delay, Logger: slog.New(slog.NewTextHandler(&r.log, nil)),
	})
	testkit.Must(r.t, err)

	handle := batches.Batch(func(ctx context.Context, _ []*message.Message) error { return r.run(ctx) })
	r.handler = func(msg *message.Message) ([]*message.Message, error) { return nil, handle(msg) }
	return r
}

// PublishEach implements broker.Publisher.
func (r *rig) PublishEach(_ context.Context, topic string, msgs ...*message.Message) []error {
	r.t.Errorf("unexpected message to %s: %v", topic, msgs[0].Metadata)
	return make([]error, len(msgs))
}

// Delay implements stack.Delayer.
func (r *rig) Delay(_ context.Context, msg *message.Message, _ time.Duration) error {
	r.t.Errorf("unexpected retry: %v", msg.Metadata)
	return nil
}

func (r *rig) run(ctx context.Context) error {
	r.runs.Add(1)
	return r.inside(ctx)
}

func (r *rig) send(s sent) error {
	_, err := r.handler(s.message())
	return err
}

// settled sends a message until it no longer has to wait for a copy, and meets no deadlock.
func settled(send func(sent) error, s sent) error {
	for deadline := time.Now().Add(time.Minute); ; {
		err := send(s)
		if err == nil || inbox.ClassOf(err) != driver.Transient || time.Now().After(deadline) {
			return err
		}
	}
}

// sendLinked leaves the rows of format 8 for a new message whose key and alias are free: both claims, and their links.
func (r *rig) sendLinked(s sent) error {
	ctx := r.t.Context()
	key, err := inbox.ParseKey(rule)
	testkit.Must(r.t, err)
	found, err := inbox.ReadKey(key, view{letter.ViewOf(s.message()), s.Headers})
	testkit.Must(r.t, err)
	keys := keyalias.KeysOf(found.Context(ctx), found.Key)

	testkit.Must(r.t, r.send(s))
	own := inbox.Claim{Consumer: r.name, Key: keys.Key}
	records, err := r.box.Lookup(ctx, own)
	testkit.Must(r.t, err)

	alias := inbox.Claim{Consumer: r.name, Key: keys.Alias, Fingerprint: records[0].Fingerprint, Content: records[0].Content}
	r.insert(keys.Stamp(alias), link(own, "\xa3"+keys.Alias), link(alias, "\xa1"+keys.Key))
	return nil
}

// view lets a key rule find a header in any letter case, as it does for a consumer.
type view struct {
	inbox.Message

	headers map[string]string
}

func (v view) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(v.headers, want, match)
}

func link(from inbox.Claim, kindAndTarget string) inbox.Claim {
	row := keyalias.LinkOf(from)
	row.Fingerprint = []byte(kindAndTarget)
	return row
}

func (r *rig) insert(rows ...inbox.Claim) {
	testkit.Must(r.t, r.claims.Register(r.t.Context(), inbox.Consumer{Name: r.name, Queue: r.name, KeyRule: r.storedRule()}))
	for _, row := range rows {
		_, err := r.claims.Do(r.t.Context(), row, func(context.Context) error { return nil })
		testkit.Must(r.t, err)
	}
}

func (r *rig) storedRule() string {
	c, _, err := r.box.Consumer(r.t.Context(), r.name)
	testkit.Must(r.t, err)
	return c.KeyRule
}

// sendOld claims the message ID alone, as format 2 did.
func (r *rig) sendOld(s sent) error {
	_, err := r.box.Do(r.t.Context(), inbox.Claim{Consumer: r.name, Key: s.ID, Fingerprint: inbox.Fingerprint(s.Body)}, r.run)
	return err
}

// ran checks the runs since the last check, and that there was no error.
func (r *rig) ran(want int32, errs ...error) {
	r.t.Helper()
	for _, err := range errs {
		testkit.Must(r.t, err)
	}
	if got := r.runs.Swap(0); got != want {
		r.t.Fatalf("the handler ran %d times, want %d", got, want)
	}
}
