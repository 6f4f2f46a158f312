package calls_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var (
	stable     = calls.Config{Remembers: time.Hour, StableKey: true}
	oneRequest = calls.Config{Remembers: time.Hour, OneRequest: true}
)

func paying(body, key string) client {
	return func(ctx context.Context, b *bank) error { return b.pay(ctx, body, key) }
}

func inStep(name string, c client) client {
	return func(ctx context.Context, b *bank) error { return c(calls.Step(ctx, name), b) }
}

func allNew(ctx context.Context, b *bank) error {
	return b.pay(ctx, uuid.NewString(), uuid.NewString())
}

func timestampedByHand(ctx context.Context, b *bank) error {
	return b.pay(ctx, uuid.NewString(), calls.Key(ctx))
}

func inNewStep(ctx context.Context, b *bank) error {
	return plainClient(calls.Step(ctx, uuid.NewString()), b)
}

// keySetter is a Base that replaces the key.
type keySetter struct{ http.RoundTripper }

func (k keySetter) RoundTrip(req *http.Request) (*http.Response, error) {
	req = req.Clone(req.Context())
	req.Header.Set("Idempotency-Key", uuid.NewString())
	return k.RoundTripper.RoundTrip(req)
}

func keyFromBase(ctx context.Context, b *bank) error {
	return b.post(ctx, calls.Transport{Base: keySetter{b.transport.Base}}, "/charges", "a", "")
}

func likeAToken(ctx context.Context, b *bank) error {
	return b.post(ctx, b.transport, "/charges/token-1", `{"note":"x&grant_type=y"}`, "")
}

func TestStoredKeyGoesOnlyToItsRequest(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	deposit, rent, large := paying("deposit", "1/deposit"), paying("rent", "1/rent"), strings.Repeat("x", 1<<20)
	found := calls.Config{Remembers: time.Hour, Find: func(context.Context, string) (*message.Message, error) {
		return message.NewMessage("found", nil), nil
	}}

	for name, test := range map[string]struct {
		config      calls.Config
		lost, retry client // the first attempt loses its answer
		want        error
		charges     int
	}{
		"declared keys, only the rent":    {stable, deposit, rent, nil, 2},
		"declared keys, other order":      {stable, deposit, both(rent, deposit), nil, 2},
		"undeclared keys, only the rent":  {remembering, deposit, rent, calls.ErrUncertain, 1},
		"undeclared keys, same order":     {remembering, deposit, both(deposit, rent), nil, 2},
		"random keys, other order":        {remembering, randomKey, both(otherRandomKey, randomKey), calls.ErrUncertain, 1},
		"no keys, only the rent":          {remembering, plainClient, otherBody, calls.ErrUncertain, 1},
		"steps, other order":              {remembering, inStep("a", allNew), both(inStep("b", allNew), inStep("a", allNew)), nil, 2},
		"timestamp":                       {remembering, timestamped, timestamped, calls.ErrUncertain, 1},
		"timestamp, Find":                 {found, timestamped, timestamped, nil, 1},
		"timestamp, OneRequest":           {oneRequest, timestamped, timestamped, nil, 1},
		"timestamp, Key":                  {remembering, timestampedByHand, timestampedByHand, nil, 1},
		"timestamp and key, OneRequest":   {oneRequest, allNew, allNew, nil, 1},
		"two requests, OneRequest":        {oneRequest, randomKey, both(randomKey, otherRandomKey), calls.ErrSecondRequest, 1},
		"random key that is declared":     {stable, randomKey, randomKey, calls.ErrUncertain, 1},
		"step that changes its name":      {remembering, inNewStep, inNewStep, calls.ErrUncertain, 1},
		"steps that change their request": {remembering, inStep("0", plainClient), both(inStep("0", otherBody), inStep("1", plainClient)), calls.ErrUncertain, 1},
		"large and equal":                 {remembering, paying(large+"a", ""), paying(large+"a", ""), nil, 1},
		"large, with another end":         {remembering, paying(large+"a", ""), paying(large+"b", ""), calls.ErrUncertain, 1},
		"a Base that sets the key":        {remembering, keyFromBase, keyFromBase, calls.ErrUncertain, 1},
		"text like that of OAuth":         {remembering, likeAToken, likeAToken, nil, 1},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBank(t, r, test.config, dropped)
			_, _ = b.attempt(test.lost.at(b))
			b.ends(test.retry.at(b), test.want, test.charges)
		})
	}
}

func TestFindGetsTheKeyThatTheHandlerHasSent(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	for name, test := range map[string]struct {
		steps []string // the last one loses its answer
		found bool
		want  error
		runs  int
	}{
		"one step, made":     {[]string{"charge"}, true, nil, 1},
		"one step, not made": {[]string{"charge"}, false, nil, 2},
		"two steps":          {[]string{"deposit", "rent"}, false, calls.ErrUncertain, 1},
	} {
		t.Run(name, func(t *testing.T) {
			runs, reference := 0, ""
			b := newBank(t, r, calls.Config{Find: func(_ context.Context, key string) (*message.Message, error) {
				if test.found && key == reference {
					return message.NewMessage("found", nil), nil
				}
				return nil, nil
			}})
			b.ends(func(ctx context.Context) error {
				for _, step := range test.steps {
					reference = calls.Key(calls.Step(ctx, step))
				}
				if runs++; runs == 1 {
					return errors.New("lost")
				}
				return nil
			}, test.want, 0)

			if runs != test.runs {
				t.Errorf("the handler ran %d times, want %d", runs, test.runs)
			}
		})
	}
}

func TestChangedRequestIsRepeatedAfterTheFixInItsError(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		b := newBank(r.TB, r, remembering, dropped)
		handler := client(timestamped).at(b)
		b.ends(handler, calls.ErrUncertain, 1)
		if _, err := b.attempt(handler); err == nil || !strings.Contains(err.Error(), "OneRequest") {
			r.Errorf("a redrive without the fix: %v", err)
		}

		b.service = b.process(calls.Config{Remembers: time.Hour, Timeout: time.Minute, OneRequest: true})
		b.ends(handler, nil, 1)
	})
}

func TestKeyThatIsDeclaredByADeployDoesNotRepeatAnOpenCall(t *testing.T) {
	t.Parallel()
	b := newBank(t, nil, remembering, dropped)
	_, _ = b.attempt(client(allNew).at(b))

	b.service = b.process(calls.Config{Remembers: time.Hour, Timeout: time.Minute, StableKey: true})
	b.ends(paying("later", "order-1").at(b), calls.ErrUncertain, 1)
}

func TestRequestAfterAFailureIsNotTakenForItsRetry(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	anyway := func(first, second client) client {
		return func(ctx context.Context, b *bank) error {
			_ = first(ctx, b)
			return second(ctx, b)
		}
	}

	t.Run("declined", func(t *testing.T) {
		b := newBank(t, r, remembering, http.StatusPaymentRequired)
		b.ends(anyway(plainClient, otherBody).at(b), calls.ErrSecondRequest, 1)
	})
	t.Run("NotMade of the first request only", func(t *testing.T) {
		b := newBank(t, r, remembering, http.StatusTooManyRequests)
		b.ends(func(ctx context.Context) error {
			return errors.Join(inStep("deposit", plainClient)(ctx, b), inStep("rent", otherBody)(ctx, b))
		}, nil, 2)
	})
	t.Run("another region", func(t *testing.T) {
		b, region := newBank(t, r, remembering, dropped), newBank(t, r, remembering)
		elsewhere := func(ctx context.Context, _ *bank) error { return plainClient(ctx, region) }
		if _, err := b.attempt(anyway(plainClient, elsewhere).at(b)); !errors.Is(err, calls.ErrSecondRequest) || region.charges != 0 {
			t.Errorf("%d charges in the other region, %v", region.charges, err)
		}
	})
}

func TestEqualRequestsInOneAttemptAreReported(t *testing.T) {
	t.Parallel()
	b := newBank(t, nil, remembering)
	for c, want := range map[*client]bool{
		new(both(plainClient, plainClient)):                           true,
		new(both(inStep("1", plainClient), inStep("2", plainClient))): false,
	} {
		var log strings.Builder
		box, err := b.ledger.Inbox(b.box, nil, "", calls.Config{Remembers: time.Hour, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		testkit.Must(t, err)
		testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: consumer, Queue: "courier.book", KeyRule: "message-id"}))

		_, err = box.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: uuid.NewString()}, c.at(b))
		testkit.Must(t, err)
		if got := strings.Contains(log.String(), "calls.Step"); got != want {
			t.Errorf("warned: %t, want %t: %s", got, want, &log)
		}
	}
}
