package dlq_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// poisonTopic has the handlers "stock" and "mail".
const poisonTopic = "placed"

// funcRule is the key rule of a consumer with a KeyFunc, which the collector cannot apply.
var funcRule = inbox.KeyFunc("own", func(inbox.Message) (string, error) { return "", nil }).String()

// failure is a failed run of a handler.
type failure struct {
	handler, uuid, key string
	claimedAt          time.Time
	metadata           map[string]string
}

const failedBody = `{"order":1}`

func (r *rig) fails(handler, key string) failure {
	return failure{handler: handler, uuid: key, key: key, claimedAt: r.clock(), metadata: map[string]string{"tenant": "a"}}
}

// failsAgain returns the failure of a redriven message. Two readings of SQLite's clock can be equal.
func (f failure) failsAgain(id int64) failure {
	f.claimedAt = f.claimedAt.Add(time.Microsecond)
	f.metadata = map[string]string{
		wire.HeaderRedrive: strconv.FormatInt(id, 10), wire.HeaderQueue: f.handler, wire.HeaderLastError: "earlier",
	}

	return f
}

// letter returns the dead letter that the application stores.
func (f failure) letter() *message.Message {
	msg := message.NewMessage(f.uuid, []byte(failedBody))
	maps.Copy(msg.Metadata, f.metadata)
	wire.Facts{
		Attempts: 1, Queue: f.handler, RoutingKey: poisonTopic, ClaimedAt: f.claimedAt, Reason: errors.New("no stock"),
		Consumer: f.handler, Key: f.key, Fingerprint: inbox.Fingerprint([]byte(failedBody)),
	}.Write(msg.Metadata)
	broker.SetDelivery(msg, broker.Delivery{Broker: wire.Application, Queue: f.handler + ".dlq"})

	return msg
}

// plain returns what Watermill's PoisonQueue publishes for a handler without Sekali.
func (f failure) plain() map[string]string {
	metadata := map[string]string{wire.PoisonHandler: f.handler, wire.PoisonTopic: poisonTopic, wire.PoisonReason: "no stock"}
	maps.Copy(metadata, f.metadata)

	return metadata
}

// claimed is plain behind the claim alone.
func (f failure) claimed(consumer string) map[string]string {
	metadata := f.plain()
	failed := inbox.Error{Op: "handle", Claim: inbox.Claim{Consumer: consumer, Key: f.key}, Err: errors.New("no stock")}
	metadata[wire.PoisonReason] = failed.Error()

	return metadata
}

// copy is plain in an application.
func (f failure) copy() map[string]string {
	metadata := f.plain()
	metadata[wire.HeaderPoisonedRun] = wire.PoisonedRun{
		Consumer: f.handler, Handler: f.handler, Key: f.key, Fingerprint: inbox.Fingerprint([]byte(failedBody)), ClaimedAt: f.claimedAt,
	}.String()

	return metadata
}

// poisonQueue delivers a message to the collector.
type poisonQueue func(uuid string, metadata map[string]string) *message.Message

func onStockSubscriber(uuid string, metadata map[string]string) *message.Message {
	msg := message.NewMessage(uuid, []byte(failedBody))
	maps.Copy(msg.Metadata, metadata)

	return msg
}

// onRabbit has a named virtual host, and a publisher that gives each message a new message ID.
func onRabbit(uuid string, metadata map[string]string) *message.Message {
	headers := map[string]any{"_watermill_message_uuid": uuid}
	for name, text := range metadata {
		headers[name] = text
	}

	return delivered("poison", &inbound.AMQP{
		VirtualHost: "shop", Headers: headers, Body: []byte(failedBody), Properties: inbound.Properties{MessageID: "new"},
	})
}

func eachPoisonQueue(t *testing.T, test func(r *rig, from poisonQueue)) {
	t.Helper()
	for name, from := range map[string]poisonQueue{"stock subscriber": onStockSubscriber, "RabbitMQ": onRabbit} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			each(t, func(r *rig) { test(r, from) })
		})
	}
}

// registerOnTopic registers a consumer as the claim alone does.
func (r *rig) registerOnTopic(name, rule string) {
	r.Helper()
	r.register(inbox.Consumer{Name: name, Queue: poisonTopic, KeyRule: rule})
}

// startApplication registers a handler of a Watermill application, and lets its letters follow.
func (r *rig) startApplication(name, rule string) {
	r.Helper()
	row := inbox.Consumer{Name: name, Queue: wire.QueueName(wire.Application, name), KeyRule: rule}
	info := inboxlink.QueueInfo{Broker: wire.Application, DeadLetterQueue: name + ".dlq", StoredTopic: poisonTopic}
	r.must(private.Of(r.box).RegisterQueue(r.Context(), row, info))

	c, _, err := r.box.Consumer(r.Context(), name)
	r.must(err)
	r.must(letter.FollowOf(r.letters)(r.Context(), c, c.StoredTopic))
}

func (r *rig) processAs(consumer, key string) {
	r.Helper()
	claim := inbox.Claim{Consumer: consumer, Key: key, Fingerprint: inbox.Fingerprint([]byte(failedBody))}
	_, err := r.box.Do(r.Context(), claim, func(context.Context) error { return nil })
	r.must(err)
}

func (r *rig) wantLetters(n int64) {
	r.Helper()
	if got := r.count(dlq.Filter{}); got != n {
		r.Fatalf("there are %d letters, want %d: %v", got, n, r.states())
	}
}

func (r *rig) wantVerdict(id int64, want dlq.Verdict) {
	r.Helper()
	if j := r.judge(id); j.Verdict != want {
		r.Errorf("letter %d is %s, want %s: %s", id, j.Verdict, want, j.Why)
	}
}

// wantRedriven redrives one letter without an override, and checks that its handler would get it as the first time.
func (r *rig) wantRedriven(id int64, f failure) {
	r.Helper()
	if l := r.get(id); l.Consumer != f.handler || l.Queue != f.handler || l.VirtualHost != wire.Application || l.Key != f.key {
		r.Fatalf("letter %d has consumer %q, queue %q in %q, and key %q", id, l.Consumer, l.Queue, l.VirtualHost, l.Key)
	}

	r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{id}}})
	sent := r.pub.take()
	if len(sent) != 1 {
		r.Fatalf("%d messages were sent: %s", len(sent), r.judge(id).Why)
	}

	msg := sent[0]
	broker.SetDelivery(msg, broker.Delivery{Broker: wire.Application, Queue: f.handler})
	on, _ := broker.DeliveryOf(msg.Context())
	maps.DeleteFunc(msg.Metadata, func(name, _ string) bool { return wire.Ours(name) })
	if msg.UUID != f.uuid || on.Route != poisonTopic || !maps.Equal(msg.Metadata, f.metadata) {
		r.Errorf("it has UUID %q, topic %q and metadata %v", msg.UUID, on.Route, msg.Metadata)
	}
}

func TestAPoisonedMessageIsOneLetterInEitherOrder(t *testing.T) {
	t.Parallel()
	eachPoisonQueue(t, func(r *rig, from poisonQueue) {
		r.startApplication("stock", funcRule)
		copyFirst := r.fails("stock", "k1")
		letterFirst := r.fails("stock", "k2")
		keyless := failure{handler: "stock", uuid: "u3"}

		first := r.store(from("k1", copyFirst.copy()), copyFirst.letter(), from("k1", copyFirst.copy()))
		second := r.store(letterFirst.letter(), from("k2", letterFirst.copy()))
		r.store(keyless.letter(), from("u3", keyless.copy()))

		r.wantLetters(3)
		if first.Reason != dlq.Failed || first.Attempts != 1 || first.Seen != 1 {
			r.Errorf("the application's message has not completed the copy: %+v", first)
		}
		r.wantRedriven(first.ID, copyFirst)
		r.wantRedriven(second.ID, letterFirst)
	})
}

func TestAPoisonedMessageIsOneLetterIfBothArriveAtOnce(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.startApplication("stock", funcRule)
		const n = 10
		for i := range n {
			f := r.fails("stock", fmt.Sprint("k", i))
			var both sync.WaitGroup
			for _, msg := range []*message.Message{f.letter(), onRabbit(f.uuid, f.copy())} {
				both.Go(func() {
					if err := r.collect(msg); err != nil {
						r.Error(err)
					}
				})
			}
			both.Wait()
		}
		r.wantLetters(n)
	})
}

func TestALateMessageOfAPoisonedRunLeavesItsLetterAsItIs(t *testing.T) {
	t.Parallel()
	eachPoisonQueue(t, func(r *rig, from poisonQueue) {
		r.startApplication("stock", inbox.DefaultKey.String())
		changed := func(_ int64, err error) { r.must(err) }
		redrive := func(one dlq.Filter) { r.redrive(dlq.RedriveConfig{Filter: one}) }
		changes := map[string]func(key string, one dlq.Filter){
			"parked":    func(_ string, one dlq.Filter) { changed(r.letters.Park(r.Context(), one, note)) },
			"discarded": func(_ string, one dlq.Filter) { changed(r.letters.Discard(r.Context(), one, note)) },
			"sent":      func(_ string, one dlq.Filter) { redrive(one) },
			"resolved":  func(key string, one dlq.Filter) { r.processAs("stock", key); redrive(one) },
			"edited": func(key string, one dlq.Filter) {
				edit := dlq.Edit{Body: []byte("{}"), Headers: map[string]string{"event_id": "other " + key}}
				changed(r.letters.Edit(r.Context(), one, edit, note))
			},
		}

		for _, copyIsLate := range []bool{true, false} {
			var late []*message.Message
			var before []*dlq.Letter
			for name, change := range changes {
				f := r.fails("stock", fmt.Sprint(name, copyIsLate))
				early, other := f.letter(), from(f.uuid, f.copy())
				if !copyIsLate {
					early, other = other, early
				}
				id := r.store(early).ID
				change(f.key, dlq.Filter{IDs: []int64{id}})
				before = append(before, r.get(id))
				late = append(late, other)
			}

			count := r.count(dlq.Filter{})
			r.must(errors.Join(letter.CollectorOf(r.letters)(letter.Collecting{})(late)...))
			r.wantLetters(count)
			for _, was := range before {
				if is := r.get(was.ID); is.State != was.State || is.Key != was.Key || is.Size != was.Size {
					r.Errorf("letter %q was %s, and is %s with key %q: %s", was.Key, was.State, is.State, is.Key, r.history(is.ID))
				}
			}
		}
	})
}

func TestOnlyTheApplicationsMessageReopensARedrivenLetter(t *testing.T) {
	t.Parallel()
	eachPoisonQueue(t, func(r *rig, from poisonQueue) {
		r.startApplication("stock", inbox.DefaultKey.String())
		first := r.fails("stock", "k1")
		id := r.store(first.letter()).ID
		r.redrive(all())

		second := first.failsAgain(id)
		r.store(from("k1", second.copy()))
		r.want(id, dlq.Sent)

		stored := second.letter()
		stored.Metadata[wire.HeaderPoisonedRun] = second.copy()[wire.HeaderPoisonedRun]
		r.store(stored)
		r.want(id, dlq.Waiting)

		r.redrive(all())
		r.store(from("k1", first.copy()), from("k1", second.copy()))
		r.want(id, dlq.Sent)
		r.wantLetters(1)
	})
}

func TestACopyWithoutItsLetterBecomesOne(t *testing.T) {
	t.Parallel()
	eachPoisonQueue(t, func(r *rig, from poisonQueue) {
		r.startApplication("stock", inbox.DefaultKey.String())
		lost := r.fails("stock", "k1")
		r.wantRedriven(r.store(from("k1", lost.copy())).ID, lost)

		retried := r.store(from("k2", r.fails("stock", "k2").copy()))
		r.processAs("stock", "k2")
		r.wantVerdict(retried.ID, dlq.Processed)

		r.store(from("", r.fails("stock", "k3").copy())) // its marshaler has put the UUID elsewhere
		r.redrive(all())
		if sent := r.pub.take(); len(sent) != 1 || sent[0].Metadata[wire.HeaderKey] != "stock/k3" {
			r.Errorf("it does not keep its key: %+v", sent)
		}
	})
}

func TestARequeuedCopyThatAnotherHandlerPoisonsIsALetter(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.startApplication("stock", inbox.DefaultKey.String())
		f := r.fails("stock", "k1")
		requeued := f.copy()
		requeued[wire.PoisonHandler] = "mail"

		if l := r.store(f.letter(), onRabbit("k1", requeued)); l.Consumer != "" {
			r.Errorf("the newest letter is of consumer %q", l.Consumer)
		}
	})
}

func TestAnOlderPoisonedMessageBelongsToItsHandler(t *testing.T) {
	t.Parallel()
	for _, collectedFirst := range []bool{true, false} {
		t.Run(fmt.Sprint("collected before the start: ", collectedFirst), func(t *testing.T) {
			t.Parallel()
			eachPoisonQueue(t, func(r *rig, from poisonQueue) {
				start := func() {
					r.startApplication("stock", funcRule)
					r.startApplication("mail", inbox.DefaultKey.String())
				}
				if !collectedFirst {
					start()
				}
				stock := r.fails("stock", "k1")
				renamed := r.fails("reserve", "k2")
				ofStock := r.store(from("k1", stock.claimed("stock")))
				ofRenamed := r.store(from("k2", renamed.claimed("stock")))
				ofMail := r.store(from("k1", r.fails("mail", "k1").plain()))
				ofOther := r.store(from("k1", r.fails("audit", "k1").plain()))
				start()

				r.wantLetters(4)
				r.wantVerdict(ofMail.ID, dlq.Unknown) // it may have been processed before Sekali
				r.processAs("mail", "k1")
				r.wantVerdict(ofMail.ID, dlq.Processed)
				r.wantRedriven(ofStock.ID, stock)
				renamed.handler = "stock"
				r.wantRedriven(ofRenamed.ID, renamed)
				if l := r.get(ofOther.ID); l.Consumer != "" || l.Queue != poisonTopic {
					r.Errorf("the letter of another handler has consumer %q and queue %q", l.Consumer, l.Queue)
				}
			})
		})
	}
}

func TestAHandlerOfTheSameNameOnAnotherTopicIsNotTheApplications(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.startApplication("stock", inbox.DefaultKey.String())
		metadata := r.fails("stock", "k1").plain()
		metadata[wire.PoisonTopic] = "returned"
		if l := r.store(onRabbit("k1", metadata)); l.Consumer != "" {
			r.Errorf("it is a letter of consumer %q", l.Consumer)
		}

		store := inboxlink.Of(r.box).Store.(sqldb.InboxStore)
		_, err := store.SwapTopics(r.Context(), map[string][]string{"stock": {"returned"}})
		r.must(err)
		if l := r.store(onRabbit("k2", metadata)); l.Consumer != "stock" {
			r.Errorf("with its topic, it is a letter of consumer %q", l.Consumer)
		}
	})
}

func TestAPurgeEndsTheProofOfAnUntimedFailure(t *testing.T) {
	t.Parallel()
	eachPoisonQueue(t, func(r *rig, from poisonQueue) {
		r.registerOnTopic("stock", inbox.DefaultKey.String())
		id := r.store(from("k1", r.fails("stock", "k1").claimed("stock"))).ID
		r.wantVerdict(id, dlq.New)

		testkit.Exec(r, r.db, "UPDATE sekali_consumers SET first_horizon = NULL")
		r.wantVerdict(id, dlq.Unknown)
	})
}

func TestTheClaimOfAnotherHandlerProvesNothing(t *testing.T) {
	t.Parallel()
	eachPoisonQueue(t, func(r *rig, from poisonQueue) {
		r.registerOnTopic("mail", inbox.DefaultKey.String())
		r.processAs("mail", "k1")
		poisoned := func(handler string) int64 {
			f := r.fails(handler, "k1")
			f.metadata["event_id"] = "k1"
			return r.store(from("k1", f.plain())).ID
		}
		edit := func(id int64, e dlq.Edit) {
			_, err := r.letters.Edit(r.Context(), dlq.Filter{IDs: []int64{id}}, e, note)
			r.must(err)
		}

		own, stock, audit := poisoned("mail"), poisoned("stock"), poisoned("audit")
		r.wantLetters(3)
		r.wantVerdict(own, dlq.Processed)
		r.wantVerdict(stock, dlq.Unknown)

		edit(stock, dlq.Edit{Headers: map[string]string{"tenant": "b"}})
		r.wantVerdict(stock, dlq.Unknown)
		edit(stock, dlq.Edit{Queue: "placed_stock"})
		r.wantVerdict(stock, dlq.Unknown)

		// An older collector gave each letter the only consumer of its topic.
		testkit.Exec(r, r.db, fmt.Sprint("UPDATE sekali_dead_letters SET consumer_name = 'mail', message_key = 'k1' WHERE id = ", audit))
		r.wantVerdict(audit, dlq.Unknown)
		r.startApplication("mail", inbox.DefaultKey.String())
		r.startApplication("audit", inbox.DefaultKey.String())
		r.wantVerdict(audit, dlq.Unknown)
		if l := r.get(audit); l.Consumer != "audit" {
			r.Errorf("it has followed consumer %q", l.Consumer)
		}
	})
}

func TestTheLettersOfATopicDoNotMoveToAnotherHandlersQueueTogether(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.register(inbox.Consumer{Name: "mail", Queue: "placed.v2", KeyRule: inbox.DefaultKey.String()})
		move := func(queue string, headers map[string]string) (int64, error) {
			return r.letters.Edit(r.Context(), dlq.Filter{Queue: poisonTopic, Headers: headers}, dlq.Edit{Queue: queue}, note)
		}

		r.store(onStockSubscriber("k1", r.fails("stock", "k1").plain()))
		_, err := move("placed.v2", nil)
		testkit.Says(r, fmt.Sprint(err), `["stock"]`, wire.PoisonHandler)

		r.store(onStockSubscriber("k1", r.fails("audit", "k1").plain()))
		_, err = move("placed_stock", nil)
		testkit.Says(r, fmt.Sprint(err), `["audit" "stock"]`)

		if n, err := move("placed_stock", map[string]string{wire.PoisonHandler: "stock"}); n != 1 || err != nil {
			r.Errorf("%d letters have moved: %v", n, err)
		}
	})
}

func TestARedrivenMessageThatAnotherHandlerPoisonsIsAnotherLetter(t *testing.T) {
	t.Parallel()
	eachPoisonQueue(t, func(r *rig, from poisonQueue) {
		id := r.store(from("k1", r.fails("stock", "k1").plain())).ID
		r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{All: true}, AcceptUnknown: true, Note: note})

		for _, handler := range []string{"mail", "stock"} {
			r.want(id, dlq.Sent)
			metadata := r.fails(handler, "k1").plain()
			metadata[wire.HeaderRedrive] = strconv.FormatInt(id, 10)
			r.store(from("k1", metadata))
		}
		r.want(id, dlq.Waiting)
		r.wantLetters(2)
	})
}

func TestAProcessedLetterIsSentIfItsEventsAreStillStored(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.startApplication("stock", inbox.DefaultKey.String())
		unsent := r.store(onRabbit("k1", r.fails("stock", "k1").plain())).ID
		eventless := r.store(onRabbit("k2", r.fails("stock", "k2").plain())).ID
		r.processAs("stock", "k1")
		r.processAs("stock", "k2")
		r.wantVerdict(unsent, dlq.Processed) // without the table

		r.must(endpoint.Migrate(r.Context(), r.db))
		testkit.Exec(r, r.db, "INSERT INTO sekali_responses (message_key, consumer, fingerprint, status, header, body, stored_at) "+
			"SELECT message_key, consumer_name, '', 0, '', '[]', processed_at FROM processed_messages WHERE message_key = 'k1'")
		if j := r.judge(unsent); j.Verdict != dlq.Processed || !strings.Contains(j.Why, "its events") {
			r.Errorf("it is %s: %s", j.Verdict, j.Why)
		}

		run := r.redrive(all())
		if sent := r.pub.take(); len(sent) != 1 || sent[0].Metadata[wire.HeaderRedrive] != strconv.FormatInt(unsent, 10) {
			r.Fatalf("it has sent %+v", sent)
		}
		r.want(eventless, dlq.Resolved)

		fates, err := r.letters.Fates(r.Context(), run.ID)
		r.must(err)
		if fates.Processed != 1 {
			r.Errorf("after the redrive: %+v", fates)
		}
	})
}
