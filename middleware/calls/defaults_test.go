package calls_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// recorder answers in memory, and keeps the last headers.
type recorder struct{ header http.Header }

// RoundTrip implements http.RoundTripper.
func (r *recorder) RoundTrip(req *http.Request) (*http.Response, error) {
	r.header = req.Header
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

func TestPayPalGetsItsHeaderByDefault(t *testing.T) {
	b, wire := newBank(t, nil, remembering), new(recorder)
	b.url, b.transport.Base = "https://api-m.sandbox.paypal.com", wire

	if _, err := b.attempt(client(plainClient).at(b)); err != nil || wire.header.Get("Paypal-Request-Id") == "" {
		t.Errorf("headers %v: %v", wire.header, err)
	}
}

func TestASearchNeedsFindAfterUnlessTheCallMayRepeat(t *testing.T) {
	r := newRig(t, "sqlite", courier.Config{})
	byReference := func(context.Context, *message.Message) (*message.Message, error) { return nil, nil }

	for _, c := range []calls.Config{{Find: findsNothing}, {FindBy: byReference}} {
		_, err := r.ledger.Inbox(r.box, r.outbox, answers, c)
		testkit.Says(t, fmt.Sprint(err), "need FindAfter", "MayRepeat")

		lagging := c
		lagging.FindAfter = time.Second
		_, err = r.ledger.Inbox(r.box, r.outbox, answers, lagging)
		testkit.Must(t, err)

		c.MayRepeat = true
		_, err = r.ledger.Inbox(r.box, r.outbox, answers, c)
		testkit.Must(t, err)
	}
}
