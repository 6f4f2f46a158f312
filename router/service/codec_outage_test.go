package service_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// remoteCodec reads one byte for the schema, and then an order's ID. Its registry fails a set number of requests.
type remoteCodec struct{ failures atomic.Int32 }

func (c *remoteCodec) ask() error {
	if c.failures.Add(-1) >= 0 {
		return service.RetryAfter(errors.New("the registry is down"), time.Millisecond)
	}
	return nil
}

func (*remoteCodec) ContentType() string                 { return "" }
func (c *remoteCodec) Encode(o Order) ([]byte, error)    { return []byte("1" + o.ID), c.ask() }
func (c *remoteCodec) Decode(body []byte) (Order, error) { return Order{ID: string(body[1:])}, c.ask() }

func remoteTopic(failures int32) service.Topic[Order] {
	codec := new(remoteCodec)
	codec.failures.Store(failures)

	return service.Topic[Order]{Name: "remote", Codec: codec}
}

func TestACodecsOutageCostsNoAttempt(t *testing.T) {
	t.Parallel()
	type topic = service.Topic[Order]

	for name, handle := range map[string]func(e effects, remote topic, o service.Options){
		"handler": func(e effects, remote topic, o service.Options) { service.Handle(e.App, remote, e.writes("ran"), o) },
		"key": func(e effects, remote topic, o service.Options) {
			o.KeyFunc = remote.KeyBy("id", func(v Order) string { return v.ID })
			service.Handle(e.App, remote, e.writes("ran"), o)
		},
		"ordering": func(e effects, remote topic, o service.Options) {
			o.Order = &order.Config{Group: "header:group", Number: "header:n"}
			service.Handle(e.App, remote, e.writes("ran"), o)
		},
		"batch": func(e effects, remote topic, o service.Options) {
			o.MaxAttempts = 2 // a batch never uses the last attempt
			service.HandleBatch(e.App, remote, func(ctx context.Context, all []Order) error {
				if inbox.Attempt(ctx) > 1 {
					return errors.New("an attempt was counted")
				}
				return e.write(ctx, "ran", all[0].ID)
			}, o)
		},
		"call": func(e effects, remote topic, o service.Options) {
			service.HandleCall(e.App, remote, placed, func(_ context.Context, v Order) (Order, error) { return v, nil }, calls.Config{}, o)
			service.Handle(e.App, placed, e.writes("ran"), o)
		},
		"publish": func(e effects, remote topic, o service.Options) {
			remote.Name = "next"
			service.Handle(e.App, remoteTopic(0), func(ctx context.Context, v Order) error { return remote.Publish(ctx, e.App, v) }, o)
			service.Handle(e.App, remote, e.writes("ran"), o)
		},
		"answer": func(e effects, remote topic, o service.Options) {
			remote.Name = "next"
			echo := func(_ context.Context, v Order) (Order, error) { return v, nil }
			service.HandleCall(e.App, remoteTopic(0), remote, echo, calls.Config{}, o)
			service.Handle(e.App, remote, e.writes("ran"), o)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := openEffects(t, service.InProcess, service.Config{})
			handle(e, remoteTopic(2), service.Options{MaxAttempts: 1})
			start(t, e.App)

			e.raw("remote", "1a", "group", "g", "n", "1")
			e.hasOnly("ran a")
		})
	}
}

// hasOnly is ends that fails at the first dead letter.
func (e effects) hasOnly(want ...string) {
	e.t.Helper()
	until(e.t, "the effects or a letter", func() bool {
		return count(e.t, e.db, "effects") >= len(want) || count(e.t, e.db, "sekali_dead_letters") > 0
	})
	if got, _ := e.settled(0, 0); fmt.Sprint(got) != fmt.Sprint(want) {
		e.t.Fatalf("effects %q, want %q", got, want)
	}
}

func TestACodecsOutageStoresNoOtherFingerprint(t *testing.T) {
	t.Parallel()
	log := new(testkit.Log)
	e := openEffects(t, service.InProcess, service.Config{Logger: log.Logger(), Concurrency: 1})
	remote := remoteTopic(1) // the registry is back between the fingerprint and the handler
	service.Handle(e.App, remote, e.writes("ran"), service.Options{
		Key: "header:id", Fingerprint: remote.FingerprintBy(func(o Order) any { return o.ID }),
	})
	start(t, e.App)

	e.raw("remote", "1a", "id", "resent")
	e.hasOnly("ran a")
	e.raw("remote", "2a", "id", "resent")
	e.raw("remote", "2b", "id", "changed")
	e.hasOnly("ran a", "ran b")
	e.raw("remote", "2c", "id", "changed")
	testkit.Says(t, e.ends(1, "ran a", "ran b"), `"changed"`)
	testkit.Says(t, log.String(), "consumer paused: a codec", "the registry is down")
}

func TestACodecsOutageRepeatsNoRequestThatFindByWouldFind(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	codec := new(remoteCodec)
	remote := service.Topic[Order]{Name: "remote", Codec: codec}

	var requests atomic.Int32
	find := service.FindBy(remote, placed, func(_ context.Context, o Order) (Order, bool, error) {
		return o, requests.Load() > 0, nil
	})
	service.HandleCall(e.App, remote, placed, func(context.Context, Order) (Order, error) {
		if requests.Add(1) > 1 {
			return Order{ID: "again"}, nil
		}
		codec.failures.Store(1)
		return Order{}, service.RetryAfter(errors.New("the response was lost"), 0)
	}, calls.Config{MayRepeat: true, FindBy: find, FindAfter: time.Millisecond, Timeout: 500 * time.Millisecond}, service.Options{})
	service.Handle(e.App, placed, e.writes("ran"), service.Options{})
	start(t, e.App)

	e.raw("remote", "1a")
	e.hasOnly("ran a")
}

func TestACallWhoseAnswerCannotBeEncodedIsNotRepeatedWithoutLimit(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})

	var requests atomic.Int32
	service.HandleCall(e.App, placed, remoteTopic(1<<30), func(_ context.Context, o Order) (Order, error) {
		if requests.Add(1) > 1 {
			t.Error("the request was repeated beyond MaxAttempts")
		}
		return o, nil
	}, calls.Config{MayRepeat: true, Timeout: 500 * time.Millisecond}, service.Options{MaxAttempts: 1})
	start(t, e.App)

	e.raw("placed", `{"id":"a"}`)
	testkit.Says(t, e.ends(1), "the registry is down")
}

func TestTheLetterOfABodyWithARegistrysPrefixNamesTheRecipe(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	type topic = service.Topic[Order]
	service.Handle(e.App, topic{Name: "body"}, ignore, service.Options{})
	service.Handle(e.App, topic{Name: "key"}, ignore, service.Options{Key: "json:/id"})
	service.Handle(e.App, topic{Name: "type", Type: "paid", TypeFrom: "json:/type"}, ignore, service.Options{})
	service.Handle(e.App, topic{Name: "group"}, ignore, service.Options{Order: &order.Config{Group: "json:/id", Number: "json:/n"}})
	start(t, e.App)

	for _, name := range []string{"body", "key", "type", "group"} {
		e.raw(name, "\x00\x00\x00\x00\x07"+`{"id":"a","type":"paid","n":1}`)
		e.raw(name, "\x00\x00\x01\x86\xa1\x02a\x02")
	}
	causes := e.ends(8)
	if n := count(t, e.db, "sekali_dead_letters"); n != strings.Count(causes, "codecs.md#schema-registries") {
		t.Errorf("not all of the %d letters name the recipe:\n%s", n, causes)
	}
}
