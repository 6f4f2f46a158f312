package calls_test

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func noRequest(context.Context, *bank) error { return nil }

func bare(ctx context.Context, b *bank) error {
	return b.post(ctx, b.transport.Base, "/charges", "a", "")
}

// byGET is a gateway that sends an SMS for each GET.
func byGET(ctx context.Context, b *bank) error {
	return b.request(ctx, b.transport, http.MethodGet, "/charges", "", "")
}

func byGETWithRandomKey(ctx context.Context, b *bank) error {
	return b.request(ctx, b.transport, http.MethodGet, "/charges", "", time.Now().String())
}

func otherGET(ctx context.Context, b *bank) error {
	return b.request(ctx, b.transport, http.MethodGet, "/charges?to=other", "", "")
}

func harmlessGET(ctx context.Context, b *bank) error { return byGET(calls.Harmless(ctx), b) }

// killedAfter leaves the row as it is after c, and starts a new process.
func (b *bank) killedAfter(c client, config calls.Config) {
	const columns = "answer, key_until, first_at, searchable"
	_, _ = b.attempt(func(ctx context.Context) error {
		_ = c(ctx, b)
		b.exec("CREATE TABLE killed AS SELECT id, " + columns + " FROM sekali_calls")
		return errors.New("killed")
	})
	b.exec("UPDATE sekali_calls SET (" + columns + ", until_at) = (SELECT " + columns + ", first_at FROM killed WHERE id = sekali_calls.id)")
	b.exec("DROP TABLE killed")
	b.service = b.process(config)
}

func (b *bank) returnsEarly() {
	_, err := b.service.Do(b.Context(), inbox.Claim{Consumer: consumer, Key: time.Now().String()}, client(noRequest).at(b))
	testkit.Must(b, err)
}

// The test is not parallel, because a request without a context concerns all running calls of the process.
func TestKillBeforeTheFirstRequest(t *testing.T) {
	r := newRig(t, "sqlite", courier.Config{})
	undeclared := calls.Config{Remembers: time.Hour, Timeout: time.Minute}
	declared := calls.Config{Remembers: time.Hour, Timeout: time.Minute, OnlyTransport: true}
	noPromise := calls.Config{Timeout: time.Minute, OnlyTransport: true}

	for name, test := range map[string]struct {
		config  calls.Config
		before  client // the kill
		want    error
		charges int
	}{
		"declared":                    {declared, noRequest, nil, 1},
		"not declared":                {undeclared, noRequest, calls.ErrUncertain, 0},
		"after a login":               {declared, login, nil, 1},
		"after the request":           {declared, plainClient, nil, 1},
		"no promise":                  {noPromise, noRequest, nil, 1},
		"no promise, after a POST":    {noPromise, plainClient, calls.ErrUncertain, 1},
		"no promise, after a GET":     {noPromise, byGET, calls.ErrUncertain, 1},
		"a request without context":   {declared, noContext, calls.ErrUncertain, 1},
		"a request without Transport": {declared, bare, calls.ErrUncertain, 1},
		"one with, then one without":  {declared, both(plainClient, bare), calls.ErrUncertain, 2},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t, r, test.config)
			b.returnsEarly()
			b.killedAfter(test.before, test.config)
			b.returnsEarly()
			b.ends(client(plainClient).at(b), test.want, test.charges)
		})
	}
}

func TestStalledAttemptSendsNothingAfterItsCallWasMadeAgain(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		b := newBank(r.TB, r, calls.Config{OnlyTransport: true})
		_, _ = b.attempt(func(ctx context.Context) error {
			b.exec("UPDATE sekali_calls SET until_at = first_at")
			other := b.process(calls.Config{OnlyTransport: true, Timeout: time.Minute})
			_, err := other.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: b.Name()}, client(plainClient).at(b))
			testkit.Must(r, err)
			return plainClient(ctx, b)
		})
		b.ends(nil, nil, 1)
	})
}

func TestGETIsNotRepeatedUnseen(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	lose, fail, none := []int{dropped}, []int{http.StatusBadGateway}, calls.Config{}
	for name, test := range map[string]struct {
		config   calls.Config
		client   client
		script   []int
		want     error
		requests int
	}{
		"by net/http":              {none, both(token, byGET), lose, calls.ErrUncertain, 1},
		"by the client":            {none, retrying(byGET), lose, calls.ErrUncertain, 1},
		"after 502, as the effect": {none, retrying(byGET), fail, calls.ErrUncertain, 2},
		"after 502, as a lookup":   {none, both(retrying(byGET), plainClient), fail, nil, 3},
		"NotMade of a second one":  {none, both(byGET, otherGET), []int{200, 429}, calls.ErrUncertain, 1},
		"NotMade after its step":   {remembering, both(inStep("sms", byGET), plainClient), []int{200, 429}, nil, 2},
		"NotMade after a lookup":   {none, both(byGET, plainClient), []int{200, 429}, nil, 3},
		"harmless":                 {none, both(token, harmlessGET), lose, nil, 2},
		"with the key of the call": {remembering, both(token, byGET), lose, nil, 1},
		"with a random key":        {remembering, byGETWithRandomKey, lose, calls.ErrUncertain, 1},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t, r, test.config, test.script...)
			b.ends(test.client.at(b), test.want, test.requests)
		})
	}
}
