package telemetry

import (
	"encoding/json"
	"io"
	"net/url"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
)

func TestSpansAreMaskedAndErrorsAndPanicsPassUnchanged(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	telemetry, err := sekaliotel.New(sekaliotel.Config{TracerProvider: sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans))})
	testkit.Must(t, err)
	var cause error = &url.Error{Op: "Get", URL: "https://pay.test/?t=hush", Err: io.EOF}

	for name, handler := range map[string]message.HandlerFunc{
		"error": func(*message.Message) ([]*message.Message, error) { return nil, cause },
		"panic": func(*message.Message) ([]*message.Message, error) { panic(cause) },
	} {
		spans.Reset()
		var got any
		func() {
			defer func() {
				if v := recover(); v != nil {
					got = v
				}
			}()
			_, got = telemetry.Middleware(handler)(message.NewMessage("1", nil))
		}()

		text, err := json.Marshal(tracetest.SpanStubsFromReadOnlySpans(spans.Ended()))
		same := got == cause //nolint:errorlint // the very error, not a masked one
		if err != nil || !same || strings.Contains(string(text), "hush") || !strings.Contains(string(text), "?t=xxxxx") {
			t.Errorf("%s: the caller got %v, and the spans are %s", name, got, text)
		}
	}
}
