package wire_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestReasonIsShortValidText(t *testing.T) {
	for name, text := range map[string]string{
		"short": "no stock", "empty": "", "long": strings.Repeat("x", 200_000), "runes": strings.Repeat("é", 4000),
		"broken": "bad \xff\xfe bytes", "nul": "a\x00b", "broken at the cut": strings.Repeat("\xff", 5000),
	} {
		got := wire.Reason(errors.New(text))
		if len(got) > wire.MaxReason || !utf8.ValidString(got) || strings.Contains(got, "\x00") {
			t.Errorf("%s: %d bytes, valid %v", name, len(got), utf8.ValidString(got))
		}
	}
	if got := wire.Reason(errors.New("no stock")); got != "no stock" {
		t.Errorf("got %q", got)
	}
	if wire.Reason(nil) != "" {
		t.Error("nil must have no reason")
	}
}

// Anyone can write headers, so wrong counts must do no harm.
func TestWrongCountsAreLimited(t *testing.T) {
	for _, text := range []string{"9223372036854775807", "-1", "-9223372036854775808", "99999999999999999999", "x", ""} {
		b := wire.Before(texts{wire.HeaderAttempt: text, wire.HeaderWaits: text})
		if b.Attempts < 0 || b.Attempts > 1<<20 || b.Waits != b.Attempts {
			t.Errorf("%q read as %+v", text, b)
		}
	}
}

// A retry continues to count. A dead letter that someone moved to its queue by hand starts again.
func TestFactsAreReadBack(t *testing.T) {
	at := time.Date(2026, 7, 1, 10, 0, 0, 500, time.UTC)
	h := map[string]string{wire.HeaderReason: "old", wire.HeaderLetterKey: "old", "colour": "red"}
	f := wire.Facts{Attempts: 3, Waits: 2, FirstFailure: at, Queue: "q", Exchange: "", RoutingKey: "k", Consumer: "c", Key: "key"}
	f.Write(h)
	if b := wire.Before(texts(h)); b.Redriven || b.Attempts != 3 || b.Waits != 2 || !b.FirstFailure.Equal(at) {
		t.Errorf("read back %+v", b)
	}
	if h[wire.HeaderReason] != "" || h[wire.HeaderLetterKey] != "" || h["colour"] != "red" {
		t.Errorf("a retry has %v", h)
	}
	f.Reason, f.Fingerprint = errors.New("why"), []byte{1, 0xab}
	f.Write(h)
	if h[wire.HeaderReason] != "why" || h[wire.HeaderFingerprint] != "01ab" || h[wire.HeaderLetterKey] != "key" || h[wire.HeaderConsumer] != "c" {
		t.Errorf("a dead letter has %v", h)
	}
	if b := wire.Before(texts(h)); b.Attempts != 0 || b.Waits != 0 || !b.FirstFailure.IsZero() {
		t.Errorf("a dead letter that was moved by hand starts with %+v", b)
	}
}

// Metadata of a message from watermill-amqp, which reach the broker by any publisher.
func TestARetryCarriesItsLastErrorOnlyOnce(t *testing.T) {
	h := map[string]string{}
	wire.Facts{LastError: errors.New("away"), ClaimedAt: time.Now()}.Write(h)
	if h[wire.HeaderLastError] != "away" || h[wire.HeaderClaimedAt] == "" || h[wire.HeaderReason] != "" {
		t.Errorf("retry: %v", h)
	}
	if (wire.Facts{Reason: errors.New("no such item")}).Write(h); h[wire.HeaderLastError] != "" || h[wire.HeaderClaimedAt] != "" {
		t.Errorf("dead letter: %v", h)
	}
}

func TestWriteRemovesHeadersOfOneDelivery(t *testing.T) {
	h := map[string]string{"_watermill_amqp_redelivered": "true", "x-delivery-count": "2", "x-first-death-queue": "q", "colour": "red"}
	wire.Facts{Queue: "q"}.Write(h)
	for _, name := range []string{"_watermill_amqp_redelivered", "x-delivery-count", "x-first-death-queue"} {
		if v, ok := h[name]; ok {
			t.Errorf("%s is %q", name, v)
		}
	}
	if h["colour"] != "red" {
		t.Errorf("headers %v", h)
	}
}

// Two queues with the same name in the registry would skip each other's messages.
func TestQueueNamesOfVirtualHostsDiffer(t *testing.T) {
	names := map[string]string{}
	for _, vhost := range []string{"/", "tenant1", "tenant2", "a/b", "a", "%2F", ""} {
		for _, queue := range []string{"orders", "/tenant1/orders", "tenant1/orders", "b/orders", "/orders"} {
			name := wire.QueueName(vhost, queue)
			if other, ok := names[name]; ok {
				t.Errorf("%q is the name of %q in %q, and of %s", name, queue, vhost, other)
			}
			names[name] = fmt.Sprintf("%q in %q", queue, vhost)
		}
	}
	if a, b := wire.QueueName("/", "orders"), wire.QueueName("tenant2", "orders"); a != "orders" || b != "/tenant2/orders" {
		t.Errorf("names %q and %q", a, b)
	}
}

// texts is a message with text headers.
type texts map[string]string

func (h texts) Header(name string) (any, bool) { v, ok := h[name]; return v, ok }

func (texts) MessageID() string { return "" }

func (texts) Body() []byte { return nil }

func TestAReasonIsMaskedBeforeItIsCutAndKeepsItsPlace(t *testing.T) {
	const dsn, place = "shop:hushhush@tcp(db)/shop", ` (number 3 of group "https://shop.test/cart?id=7")`
	for before := wire.MaxReason - len(dsn) - 8; before < wire.MaxReason; before++ {
		if got := wire.Reason(errors.New(strings.Repeat(" ", before) + dsn)); strings.Contains(got, "hu") {
			t.Fatalf("it ends with %q", got[len(got)-40:])
		}
	}
	if got := wire.Reason(errors.New(dsn + place)); got != "shop:xxxxx@tcp(db)/shop"+place {
		t.Error(got)
	}
}
