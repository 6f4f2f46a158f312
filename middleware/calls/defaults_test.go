package calls_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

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

func TestFindWithoutSettlingTimeIsReported(t *testing.T) {
	r := newRig(t, "sqlite", courier.Config{})
	for _, lag := range []time.Duration{0, time.Second} {
		var log bytes.Buffer
		c := calls.Config{Find: findsNothing, FindAfter: lag, Logger: slog.New(slog.NewTextHandler(&log, nil))}
		_, err := r.ledger.Inbox(r.box, r.outbox, answers, c)
		testkit.Must(t, err)

		if strings.Contains(log.String(), "set FindAfter") != (lag == 0) {
			t.Errorf("FindAfter %s: log %q", lag, &log)
		}
	}
}
