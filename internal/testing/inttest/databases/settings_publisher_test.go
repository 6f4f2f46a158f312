package databases

import (
	"context"
	"errors"
	"log/slog"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

type (
	embedding  struct{ broker.Publisher }
	unwrapping struct{ broker.Publisher }
)

func (u unwrapping) Unwrap() broker.Publisher { return u.Publisher }

func TestWrappedPublishers(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	// Each case has its own shop, because a queue has one consumer name.
	open := func(t *testing.T) *shop.Shop {
		s := shop.Open(t, migrated(t, "sqlite"))
		s.Connect("shop")

		return s
	}

	for name, wrap := range map[string]func(*rabbit.Publisher) broker.Publisher{
		"plain":      func(p *rabbit.Publisher) broker.Publisher { return p },
		"trusted":    func(p *rabbit.Publisher) broker.Publisher { return middleware.Trust(p) },
		"unwrapping": func(p *rabbit.Publisher) broker.Publisher { return unwrapping{middleware.Trust(p)} },
		"embedding":  func(p *rabbit.Publisher) broker.Publisher { return embedding{p} },
	} {
		t.Run(name, func(t *testing.T) {
			s := open(t)
			pub := wrap(s.Publisher)
			_, transparent := stack.PublisherAs[broker.VirtualHoster](pub)
			if transparent == (name == "embedding") {
				t.Errorf("the publisher behind the wrapper is found: %t", transparent)
			}

			die(t, s, name)
			s.Collect()
			redriveAsNew(t, s, pub, name, transparent)
			if target := relayRetry(t, s, pub); strings.Contains(target, `"shop"`) != transparent {
				t.Errorf("the relay sends to %s", target)
			}
		})
	}

	t.Run("relay of an older release", func(t *testing.T) {
		s := open(t)
		_, err := s.DB.ExecContext(t.Context(), "INSERT INTO sekali_outbox_relay (id, holder, target, until) "+
			"VALUES (1, 'old', 'another publisher', ?)", time.Now().Add(time.Second).UnixMilli())
		must(t, err)
		relayRetry(t, s, middleware.Trust(s.Publisher))
	})
}

// noRetries is the Delayer of a stack whose messages need no retry.
func noRetries(context.Context, *message.Message, time.Duration) error {
	return errors.New("the test expects no retry")
}

// die puts a letter of a consumer into the dead letter queue. The letter and the consumer have the same name.
func die(t *testing.T, s *shop.Shop, name string) {
	t.Helper()
	consumer, err := stack.New(s.Inbox, s.Publisher, stack.Options{
		Config: stack.Config{Consumer: name}, Delayer: noRetries, Logger: slog.New(slog.DiscardHandler),
	})
	must(t, err)

	d := &inbound.AMQP{
		VirtualHost: "shop", Queue: shop.Orders, Headers: map[string]any{"event_id": name, "name": name}, Body: body,
	}
	_, err = consumer.Middleware(func(*message.Message) ([]*message.Message, error) {
		return nil, shop.Fail(name, nil)
	})(message.NewMessageWithContext(inbound.WithAMQP(t.Context(), d), name, body))
	must(t, err)
}

func redriveAsNew(t *testing.T, s *shop.Shop, pub broker.Publisher, name string, transparent bool) {
	t.Helper()
	conflict := inbox.Claim{Consumer: name, Key: name, Fingerprint: inbox.Fingerprint([]byte("other"))}
	_, err := s.Inbox.Do(t.Context(), conflict, func(context.Context) error { return nil })
	must(t, err)
	c := dlq.RedriveConfig{Filter: s.Named(name), AsNew: true, Note: shop.Note}

	if transparent {
		run, err := s.Letters.Redrive(t.Context(), unwrapping{otherHost{pub}}, c)
		if must(t, err); run.Sent != 0 {
			t.Fatal("the letter was sent to another virtual host")
		}
	}

	_, err = s.Letters.Redrive(t.Context(), pub, c)
	must(t, err)
	wantHeaders(t, s, wire.HeaderKey, wire.HeaderRedrive)
}

type otherHost struct{ broker.Publisher }

func (otherHost) VirtualHost() string { return "other" }

func relayRetry(t *testing.T, s *shop.Shop, pub broker.Publisher) (target string) {
	t.Helper()
	out, err := outbox.Open(t.Context(), s.DB, outbox.Config{})
	must(t, err)

	// The release 44de440e keeps the retries of some consumers among the timers.
	metadata := url.Values{wire.HeaderQueue: {shop.Orders}}
	_, err = s.DB.ExecContext(t.Context(), "INSERT INTO sekali_outbox_later (send_at, name, event_id, topic, uuid, metadata, payload) "+
		"VALUES (?, ?, '', ?, '1', ?, ?)", time.Now().UnixMilli(), outboxrow.RetryName, shop.Orders, metadata.Encode(), body)
	must(t, err)

	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	targets := make(chan string, 1)
	go func() {
		defer stop()
		testkit.Poll(time.Minute, func() bool { return out.Sent() > 0 || ctx.Err() != nil })
		name, _ := out.Target(ctx) // empty after an error
		targets <- name
	}()
	must(t, out.Relay(ctx, pub))
	wantHeaders(t, s, wire.HeaderQueue)
	return <-targets
}

func wantHeaders(t *testing.T, s *shop.Shop, names ...string) {
	t.Helper()
	got := s.Take(shop.Orders)
	for _, name := range names {
		if len(got) != 1 || got[0].Headers[name] == nil {
			t.Errorf("want one message with header %s: %+v", name, got)
		}
	}
}
