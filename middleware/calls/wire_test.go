package calls_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var remembering = calls.Config{Remembers: time.Hour}

// client is one way to ask the bank.
type client func(ctx context.Context, b *bank) error

func (c client) at(b *bank) func(ctx context.Context) error {
	return func(ctx context.Context) error { return c(ctx, b) }
}

func plainClient(ctx context.Context, b *bank) error    { return b.pay(ctx, "a", "") }
func otherBody(ctx context.Context, b *bank) error      { return b.pay(ctx, "b", "") }
func emptyBody(ctx context.Context, b *bank) error      { return b.pay(ctx, "", uuid.NewString()) }
func timestamped(ctx context.Context, b *bank) error    { return b.pay(ctx, uuid.NewString(), "") }
func randomKey(ctx context.Context, b *bank) error      { return b.pay(ctx, "a", uuid.NewString()) }
func otherRandomKey(ctx context.Context, b *bank) error { return b.pay(ctx, "b", uuid.NewString()) }
func stableKey(ctx context.Context, b *bank) error      { return b.pay(ctx, "a", "order-1") }
func namedStep(ctx context.Context, b *bank) error      { return b.pay(calls.Step(ctx, "fee"), "b", "") }
func noContext(_ context.Context, b *bank) error        { return b.pay(b.Context(), "a", "") }
func referenceOnly(ctx context.Context, b *bank) error  { return b.pay(b.Context(), calls.Key(ctx), "") }
func keyByHand(ctx context.Context, b *bank) error      { return b.pay(b.Context(), "a", calls.Key(ctx)) }

func boundClient(ctx context.Context, b *bank) error {
	return b.post(b.Context(), b.transport.For(ctx), "/charges", "a", "")
}

func noTransport(ctx context.Context, b *bank) error {
	return b.post(ctx, b.transport.Base, "/charges", "a", calls.Key(ctx))
}

// token also leaves a kept connection.
func token(ctx context.Context, b *bank) error {
	return b.post(ctx, b.transport, "/oauth2/token", "grant_type=client_credentials", "")
}

func login(ctx context.Context, b *bank) error {
	return b.post(calls.Harmless(ctx), b.transport, "/login", "me", "")
}

func both(first, second client) client {
	return func(ctx context.Context, b *bank) error {
		if err := first(ctx, b); err != nil {
			return err
		}
		return second(ctx, b)
	}
}

func retrying(c client) client {
	return func(ctx context.Context, b *bank) error {
		if c(ctx, b) == nil {
			return nil
		}
		return c(ctx, b)
	}
}

func findsNothing(context.Context, string) (*message.Message, error) {
	return nil, nil //nolint:nilnil // it finds nothing
}

func TestWireHasOneChargeForEachRequest(t *testing.T) {
	r := newRig(t, "sqlite", courier.Config{})
	lose, none := []int{dropped}, calls.Config{}
	for name, test := range map[string]struct {
		config  calls.Config
		client  client
		script  []int
		want    error
		charges int
	}{
		"random key":               {remembering, randomKey, lose, nil, 1},
		"stable key":               {remembering, stableKey, lose, nil, 1},
		"no context":               {remembering, noContext, lose, calls.ErrUncertain, 1},
		"no context, key read":     {remembering, referenceOnly, lose, calls.ErrUncertain, 1},
		"no context, key sent":     {remembering, keyByHand, lose, nil, 1},
		"bound transport":          {remembering, boundClient, lose, nil, 1},
		"other header":             {calls.Config{Remembers: time.Hour, Header: "X-Once"}, plainClient, lose, nil, 1},
		"resent, then 429":         {remembering, both(token, plainClient), []int{dropped, 429}, nil, 1},
		"resent without Transport": {remembering, both(token, noTransport), []int{dropped, 429}, nil, 1},
		"resent without context":   {remembering, both(token, keyByHand), []int{dropped, 429}, nil, 1},
		"500, then 429":            {remembering, retrying(plainClient), []int{500, 429}, nil, 1},
		"retry with a new key":     {remembering, retrying(randomKey), lose, nil, 1},
		"retry with a new body":    {oneRequest, retrying(timestamped), lose, nil, 1},
		"new body, not declared":   {remembering, retrying(timestamped), lose, calls.ErrUncertain, 1},
		"new body after 429":       {remembering, retrying(timestamped), []int{429}, nil, 1},
		"second request":           {remembering, both(plainClient, otherBody), nil, calls.ErrSecondRequest, 1},
		"step after 429":           {remembering, both(plainClient, namedStep), []int{200, 429}, nil, 2},
		"two random keys":          {remembering, both(randomKey, otherRandomKey), []int{200, 500}, nil, 2},
		"login":                    {remembering, both(login, plainClient), nil, nil, 1},
		"no keys, retry":           {none, retrying(plainClient), lose, calls.ErrUncertain, 1},
		"no keys, retry of 429":    {none, retrying(plainClient), []int{429}, nil, 1},
		"no keys, resend":          {none, both(token, randomKey), lose, calls.ErrUncertain, 1},
		"no keys, empty resend":    {none, both(token, emptyBody), lose, calls.ErrUncertain, 1},
		"nothing to search for":    {calls.Config{Find: findsNothing}, plainClient, lose, calls.ErrUncertain, 1},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t, r, test.config, test.script...)
			b.ends(test.client.at(b), test.want, test.charges)
		})
	}
}

func TestWireOfAnOlderRelease(t *testing.T) {
	r := newRig(t, "sqlite", courier.Config{})
	for name, test := range map[string]struct {
		config        calls.Config
		before, after client
		want          error
	}{
		"its key":    {remembering, plainClient, plainClient, nil},
		"random key": {remembering, randomKey, randomKey, calls.ErrUncertain},
		"stable key": {calls.Config{Remembers: time.Hour, StableKey: true}, stableKey, stableKey, nil},
		"now bound":  {remembering, noContext, boundClient, calls.ErrUncertain},
		"no context": {calls.Config{Remembers: time.Hour, Timeout: timeout}, noContext, noContext, calls.ErrUncertain},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t, r, remembering, dropped)
			_, _ = b.attempt(test.before.at(b))
			b.exec("UPDATE sekali_calls SET answer = NULL, key_until = first_at + 3600000000")

			if test.config.Timeout == 0 {
				test.config.Timeout = time.Minute
			}
			b.service = b.process(test.config)
			b.ends(test.after.at(b), test.want, 1)
		})
	}
}

func TestWireKeyIsStoredAndSurvivesAnErase(t *testing.T) {
	everywhere(t, courier.Config{}, func(r *rig) {
		b := newBank(r.TB, r, remembering, dropped)
		_, _ = b.attempt(func(ctx context.Context) error {
			err := stableKey(ctx, b)
			if c := r.call(); c.SentKeys != "order-1" {
				r.Errorf("the call is %+v", c)
			}
			return err
		})
		_, err := private.Of(r.ledger).Erase(r.Context(), b.Name(), note)
		testkit.Must(r, err)
		b.ends(client(randomKey).at(b), nil, 1)
	})
}

func TestWireWithoutContextAfterACrash(t *testing.T) {
	b := newBank(t, nil, remembering, dropped)
	_, _ = b.attempt(func(ctx context.Context) error {
		defer b.exec("CREATE TABLE crashed AS SELECT * FROM sekali_calls") //nolint:unqueryvet // every column is copied
		return referenceOnly(ctx, b)
	})
	b.exec("UPDATE sekali_calls SET (answer, key_until) = (SELECT answer, key_until FROM crashed)")

	b.service = b.process(calls.Config{Remembers: time.Hour, Timeout: timeout})
	b.ends(client(referenceOnly).at(b), calls.ErrUncertain, 1)
	if _, err := b.attempt(nil); err == nil || !strings.Contains(err.Error(), "may not have got this key") {
		t.Errorf("the operator is not warned: %v", err)
	}
}

func TestWireRetryAfter(t *testing.T) {
	b := newBank(t, nil, remembering, http.StatusTooManyRequests)
	_, err := b.attempt(client(plainClient).at(b))
	if wait, _ := inbox.RetryDelay(err); wait < 58*time.Minute || wait > time.Hour {
		t.Errorf("waits %s after %v", wait, err)
	}
}

type counting struct {
	next     http.RoundTripper
	requests int
}

func (c *counting) RoundTrip(req *http.Request) (*http.Response, error) {
	c.requests++
	return c.next.RoundTrip(req)
}

func TestWireUsesTheCurrentDefaultTransport(t *testing.T) {
	b := newBank(t, nil, calls.Config{})
	b.transport.Base = nil
	before, later := http.DefaultTransport, &counting{next: calls.Transport{}}
	http.DefaultTransport = later
	defer func() { http.DefaultTransport = before }()

	b.ends(client(plainClient).at(b), nil, 1)
	if later.requests != 1 {
		t.Errorf("it got %d requests", later.requests)
	}
}

func TestFindWaitsForALaggingSearch(t *testing.T) {
	b := newBank(t, nil, calls.Config{Find: findsNothing, FindAfter: time.Hour})
	lose := func(ctx context.Context) error { return errors.New("lost " + calls.Key(ctx)) }
	_, _ = b.attempt(lose)
	if out, err := b.attempt(lose); out != inbox.Later {
		t.Errorf("%s, %v", out, err)
	}

	b.exec("UPDATE sekali_calls SET until_at = until_at - 7200000000")
	b.ends(client(plainClient).at(b), nil, 1)
}

func TestEditedMessageOfACallThatWasNotMade(t *testing.T) {
	b := newBank(t, nil, calls.Config{})
	deliver := func(body string, result error) error {
		claim := inbox.Claim{Consumer: consumer, Key: "1", Fingerprint: inbox.Fingerprint([]byte(body))}
		_, err := b.service.Do(t.Context(), claim, func(ctx context.Context) error {
			if c, _ := inbox.Current(ctx); c.Key != "1" {
				t.Errorf("the current claim is %+v", c)
			}
			return result
		})
		return err
	}

	failed := errors.New("failed")
	_ = deliver("wrong", calls.NotMade(failed))
	b.eventually("a call for the edited message", func() bool { return errors.Is(deliver("edited", failed), failed) })
	if err := deliver("wrong", nil); !errors.Is(err, inbox.ErrConflict) {
		t.Errorf("edited after a request: %v", err)
	}
}

func TestRateLimitBeginsNoCall(t *testing.T) {
	r := newRig(t, "sqlite", courier.Config{})
	box := r.process(calls.Config{Rate: 1.0 / 3600, Timeout: time.Minute})
	r.settle(box, "1", inbox.Processed)
	r.settle(box, "1", inbox.Duplicate)
	if out, err := r.deliver(box, "2"); out != inbox.Later || r.call().Key != "1" {
		t.Errorf("%s, %v", out, err)
	}
}
