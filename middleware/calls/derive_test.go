package calls_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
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

func TestDerivedKeysDifferForDifferentRequests(t *testing.T) {
	t.Parallel()
	var keys []string
	for range 2 { // databases of two tenants
		r := newRestoreRig(t, "sqlite")
		r.story(t, acquirer{})
		empty := r.backUp()

		history := func() (keys []string) {
			r.setBack(empty)
			r.acquirer.keys, r.acquirer.next = nil, []fate{refused, vanished}
			r.acquirer.charges["1"] = 0
			r.ends(true, 0)
			r.resolve()
			r.ends(false, 1)
			return r.acquirer.keys
		}
		if first, again := history(), history(); len(first) != 3 || !slices.Equal(first, again) {
			t.Errorf("a rerun has the keys %q, want %q", again, first)
		}

		r.setBack(empty) // as after a purge
		r.payAs("1", "other content")
		r.payAs("1#redrive-1-1", "1")
		testkit.Must(t, r.caller.Register(t.Context(), inbox.Consumer{Name: "refunds", Queue: "refunds"}))
		claim := inbox.Claim{Consumer: "refunds", Key: "1", Fingerprint: inbox.Fingerprint([]byte("1"))}
		r.caller.Do(t.Context(), claim, func(ctx context.Context) error { return r.acquirer.charge(calls.Key(ctx), "refund") })
		keys = append(keys, r.acquirer.keys...)
	}

	slices.Sort(keys)
	if len(slices.Compact(keys)) != 12 {
		t.Errorf("want 12 different keys: %q", keys)
	}
}

func TestEditedMailGetsTheNextKeyOfItsChain(t *testing.T) {
	t.Parallel()
	r := newRestoreRig(t, "sqlite")
	r.story(t, acquirer{mayRepeat: true})
	empty := r.backUp()

	for range 2 {
		r.setBack(empty)
		for _, text := range []string{"a", "a", "b", "a"} {
			r.acquirer.next = []fate{vanished}
			r.payAs("1", text)
		}
	}
	if k := r.acquirer.keys; len(k) != 8 || !slices.Equal(k[:4], k[4:]) || k[0] != k[1] || k[2] == k[0] || k[3] == k[0] {
		t.Errorf("keys %q", k)
	}
}

func TestKeysAreRandomWithoutKeepSent(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	r.settle(r.process(calls.Config{}), "1", inbox.Processed)
	if key := r.call().CallKey; uuid.MustParse(key).Version() != 4 {
		t.Errorf("key %s", key)
	}
}

func TestOnlyAKeyThatAnSDKHasJustMadeUpIsDerived(t *testing.T) {
	t.Parallel()
	r := newRestoreRig(t, "sqlite")
	r.story(t, acquirer{remembers: true})
	empty := r.backUp()

	sent := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) { sent <- req.Header.Get("Idempotency-Key") }))
	defer server.Close()
	client := &http.Client{Transport: calls.Transport{Base: server.Client().Transport}}

	run := func(key func() string, bodies ...string) (keys []string) {
		r.setBack(empty)
		_, err := r.caller.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(ctx context.Context) error {
			for _, body := range bodies {
				req, _ := http.NewRequestWithContext(ctx, http.MethodPost, server.URL, strings.NewReader(body))
				req.Header.Set("Idempotency-Key", key())
				res, err := client.Do(req)
				if err != nil {
					return err
				}
				res.Body.Close()
				keys = append(keys, <-sent)
			}
			return nil
		})
		testkit.Must(t, err)
		return keys
	}

	stamped := func() string { return fmt.Sprintf("%d_a-b_c9", time.Now().UnixNano()) }
	first, again := run(stamped, "deposit", "rent", "rent"), run(stamped, "rent", "rent", "deposit")
	if !slices.Equal(again, []string{first[1], first[2], first[0]}) || first[1] == first[2] || first[0] == first[1] {
		t.Errorf("keys %q, and in a rerun in another order %q", first, again)
	}

	for _, own := range []string{uuid.NewString(), stamped()} { // the handler has read them from a table
		if got := run(func() string { return own }, "rent"); got[0] != own {
			t.Errorf("%s left as %s", own, got[0])
		}
	}
}

func TestFindByDecidesALostResponseWithoutKeys(t *testing.T) {
	t.Parallel()
	r := newRestoreRig(t, "sqlite")
	r.story(t, acquirer{search: "reference"})
	r.keyless = true
	r.acquirer.next = []fate{vanished, unheard}
	r.ends(false, 1)

	_, err := r.caller.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: "2"}, nil)
	testkit.Says(t, fmt.Sprint(err), "FindBy needs the message")

	both := r.acquirer.config()
	both.Find = func(context.Context, string) (*message.Message, error) { return nil, nil }
	_, err = r.ledger.Inbox(r.box, r.outbox, answers, both)
	testkit.Says(t, fmt.Sprint(err), "both Find and FindBy")
}
