package cqrs_test

import (
	"context"
	"database/sql"
	"log/slog"
	"testing"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

type (
	parcelSeen   struct{ ID string }
	parcelPacked struct{ ID string }
	parcelSent   struct{ ID string }
)

var (
	byStruct = cqrs.JSONMarshaler{GenerateName: cqrs.StructName}
	byID     = service.Topic[parcelSeen]{}.FingerprintBy(func(p parcelSeen) any { return p.ID })
)

// depot has one handler of each kind, on a topic of the same name. All types of a parcel have one key.
type depot struct {
	*service.App

	t      *testing.T
	db     *sql.DB
	router *message.Router
	pubSub *gochannel.GoChannel
}

func newDepot(t *testing.T, db *sql.DB, fingerprint *service.Fingerprint, handlers ...string) *depot {
	c := service.Config{Name: "depot", Migrate: true, Logger: slog.New(slog.DiscardHandler)}
	c.Lane = service.OneLane
	c.Handlers = make(map[string]service.HandlerConfig)
	for _, name := range handlers {
		c.Handlers[name] = service.HandlerConfig{Options: service.Options{Key: "json:/ID", Fingerprint: fingerprint}}
	}
	testkit.Exec(t, db, "CREATE TABLE IF NOT EXISTS effects (handler text)")

	app, err := service.Open(t.Context(), pginbox.Database(db, pginbox.Config{}), service.Watermill, c)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })
	router, err := app.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(t, err)

	pubSub := gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
	return &depot{App: app, t: t, db: db, router: router, pubSub: pubSub}
}

func depotDatabase(t *testing.T) *sql.DB {
	return testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
}

func (d *depot) write(ctx context.Context) error {
	_, err := d.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1)", message.HandlerNameFromCtx(ctx))
	return err
}

func (d *depot) packed(ctx context.Context, _ *parcelPacked) error { return d.write(ctx) }

func (d *depot) addEvents() {
	p, err := cqrs.NewEventProcessorWithConfig(d.router, cqrs.EventProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return "events", nil },
		SubscriberConstructor:  func(cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) { return d.pubSub, nil },
		Marshaler:              byStruct, AckOnUnknownEvent: true,
	})
	testkit.Must(d.t, err)
	testkit.Must(d.t, p.AddHandlers(cqrs.NewEventHandler("events", d.packed)))
}

func (d *depot) addCommands() {
	p, err := cqrs.NewCommandProcessorWithConfig(d.router, cqrs.CommandProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return "commands", nil },
		SubscriberConstructor: func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return d.pubSub, nil
		},
		Marshaler: byStruct,
	})
	testkit.Must(d.t, err)
	testkit.Must(d.t, p.AddHandlers(cqrs.NewCommandHandler("commands", d.packed)))
}

func (d *depot) addGroup(more ...cqrs.GroupEventHandler) {
	p, err := cqrs.NewEventGroupProcessorWithConfig(d.router, cqrs.EventGroupProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) { return "group", nil },
		SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return d.pubSub, nil
		},
		Marshaler: byStruct, AckOnUnknownEvent: true,
	})
	testkit.Must(d.t, err)

	handlers := append([]cqrs.GroupEventHandler{cqrs.NewGroupEventHandler(d.packed)}, more...)
	service.DeclareTypes(d.App, "group", byStruct, handlers...)
	testkit.Must(d.t, p.AddHandlersGroup("group", handlers...))
}

func (d *depot) addPlain(name string) {
	d.router.AddConsumerHandler(name, name, d.pubSub, func(msg *message.Message) error { return d.write(msg.Context()) })
}

// send returns when all events are acknowledged.
func (d *depot) send(topic string, events ...any) {
	for _, event := range events {
		msg, err := byStruct.Marshal(event)
		testkit.Must(d.t, err)
		testkit.Must(d.t, d.pubSub.Publish(topic, msg))
	}
}

// has checks a handler's effects, and the dead letters of all. Each letter must be a conflict.
func (d *depot) has(handler string, effects, letters int) {
	d.t.Helper()
	count := func(from string) int { return testkit.Count(d.t, d.db, "SELECT count(*) FROM "+from) }
	testkit.Until(d.t, "all letters are collected", func() bool { return count("sekali_queued") == 0 })

	if n := count("effects WHERE handler = '" + handler + "'"); n != effects {
		d.t.Errorf("%s has %d effects, want %d", handler, n, effects)
	}
	if n := count("sekali_dead_letters"); n != letters {
		d.t.Fatalf("%d letters after %s, want %d", n, handler, letters)
	}
	for id := range int64(letters) {
		letter, err := d.Letters().Get(d.t.Context(), id+1)
		testkit.Must(d.t, err)
		judged, err := d.Letters().Judge(d.t.Context(), letter)
		testkit.Must(d.t, err)
		if judged[0].Verdict != dlq.Conflict {
			d.t.Errorf("the letter is judged %+v, want a conflict", judged[0])
		}
	}
}

func TestOneTypeNeverSuppressesAnotherInAProcessor(t *testing.T) {
	t.Parallel()
	for name, fingerprint := range map[string]*service.Fingerprint{"Key": nil, "Key and FingerprintBy": byID} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			kinds := []string{"events", "commands", "group"}
			d := newDepot(t, depotDatabase(t), fingerprint, kinds...)
			d.addEvents()
			d.addCommands()
			d.addGroup(cqrs.NewGroupEventHandler(func(ctx context.Context, _ *parcelSent) error {
				if ctx.Err() == nil {
					t.Error("a conflicting event got a live context")
				}
				return d.write(context.WithoutCancel(ctx))
			}))
			testkit.Must(t, d.Start(t.Context()))

			for _, kind := range kinds {
				d.send(kind, parcelSeen{"1"}, parcelPacked{"1"}, parcelPacked{"1"})
				d.send(kind, parcelPacked{"2"}, parcelSeen{"2"}, parcelPacked{"2"})
				d.has(kind, 2, 0)
			}

			d.send("group", parcelSent{"1"})
			d.has("group", 2, 1)
		})
	}
}

// A plain handler stores the same claims as the processors of earlier releases, and compares as they do.
func TestProcessorsAndPlainHandlersMatchEachOthersClaims(t *testing.T) {
	t.Parallel()
	db := depotDatabase(t)
	plain := newDepot(t, db, byID, "events")
	plain.addPlain("events")
	testkit.Must(t, plain.Start(t.Context()))
	processor := newDepot(t, db, byID, "events")
	processor.addEvents()
	testkit.Must(t, processor.Start(t.Context()))

	plain.send("events", parcelPacked{"1"}, parcelSeen{"1"})
	processor.send("events", parcelPacked{"1"}, parcelSeen{"1"}, parcelPacked{"2"})
	plain.send("events", parcelPacked{"2"})
	plain.has("events", 2, 0)

	plain.send("events", parcelSeen{"3"})
	processor.send("events", parcelPacked{"3"})
	processor.has("events", 3, 1)
}

func TestAMiddlewaresWriteForAnIgnoredTypeCommitsOnce(t *testing.T) {
	t.Parallel()
	d := newDepot(t, depotDatabase(t), byID, "events")
	d.router.AddMiddleware(func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			if _, err := next(msg); err != nil {
				return nil, err
			}
			return nil, d.write(msg.Context())
		}
	})
	d.addEvents()
	testkit.Must(t, d.Start(t.Context()))

	d.send("events", parcelSeen{"1"}, parcelSeen{"1"})
	d.has("events", 1, 0)
	d.send("events", parcelPacked{"1"})
	d.has("events", 1, 1)
}
