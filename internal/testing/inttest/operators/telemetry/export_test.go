package telemetry

import (
	"context"
	"errors"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/ThreeDotsLabs/watermill/message"
	sdkmetric "go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
)

// brokenTables is an outbox whose database fails, and a ledger whose database never answers.
type brokenTables struct{}

func (brokenTables) Sent() int64                               { return 1 }
func (brokenTables) CountAside(context.Context) (int64, error) { return 0, nil }

func (brokenTables) Waiting(context.Context) (int64, time.Time, error) {
	return 0, time.Time{}, errors.New("connection refused")
}

func (brokenTables) CountUncertain(ctx context.Context) (int64, error) {
	<-ctx.Done()
	return 0, ctx.Err()
}

func TestExportSurvivesTheDatabase(t *testing.T) {
	t.Parallel()
	reader := sdkmetric.NewManualReader()
	telemetry, err := sekaliotel.New(sekaliotel.Config{MeterProvider: sdkmetric.NewMeterProvider(sdkmetric.WithReader(reader))})
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var got metricdata.ResourceMetrics
	err = errors.Join(telemetry.Outbox(brokenTables{}), telemetry.Calls(brokenTables{}), reader.Collect(ctx, &got))
	if err != nil || len(got.ScopeMetrics) != 1 || len(got.ScopeMetrics[0].Metrics) != 1 {
		t.Errorf("collected %+v, %v; want only sekali.outbox.sent", got.ScopeMetrics, err)
	}
}

func TestExportedSpansAreUTF8(t *testing.T) {
	const bad = "caf\xe9"
	spans := tracetest.NewSpanRecorder()
	provider := sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans))
	telemetry, err := sekaliotel.New(sekaliotel.Config{TracerProvider: provider})
	if err != nil {
		t.Fatal(err)
	}

	_, _ = telemetry.Middleware(func(msg *message.Message) ([]*message.Message, error) {
		telemetry.Hooks().Done(msg.Context(), inbox.Event{Claim: inbox.Claim{Consumer: bad, Key: bad}, Err: errors.New(bad)})
		telemetry.Write(bad, msg)
		telemetry.Publish([]string{bad}, []*message.Message{msg})([]error{errors.New(bad)})
		return nil, nil
	})(message.NewMessage("1", nil))

	if n := len(spans.Ended()); n != 2 {
		t.Fatalf("%d spans, want 2", n)
	}
	for _, span := range spans.Ended() {
		text := span.Name() + " " + span.Status().Description
		for _, a := range append(span.Attributes(), span.Events()[0].Attributes...) {
			text += " " + a.Value.AsString()
		}
		if !utf8.ValidString(text) {
			t.Errorf("invalid UTF-8 in %q", text)
		}
	}
}
