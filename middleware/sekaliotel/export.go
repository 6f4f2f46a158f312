package sekaliotel

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/metric"
)

// queryTimeout limits the queries of one callback.
const queryTimeout = 3 * time.Second

// isolated keeps the failure of a callback from the SDK. A periodic reader exports no metric of the process if one
// callback fails, or uses up the time of the collection.
func isolated(what string, observe metric.Callback) metric.Callback {
	return func(ctx context.Context, to metric.Observer) error {
		timeout := queryTimeout
		if deadline, ok := ctx.Deadline(); ok {
			timeout = min(timeout, time.Until(deadline)/4)
		}
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()

		if err := observe(ctx, to); err != nil {
			otel.Handle(fmt.Errorf("sekali: read the metrics of %s: %w", what, err))
		}
		return nil
	}
}

// validText replaces invalid UTF-8, for which OTLP drops a whole batch.
func validText(s string) string { return strings.ToValidUTF8(s, "\uFFFD") }

// absent reports whether v is nil, also as a pointer: a service has no ledger or store without their tables.
func absent(v any) bool {
	value := reflect.ValueOf(v)
	return v == nil || value.Kind() == reflect.Pointer && value.IsNil()
}
