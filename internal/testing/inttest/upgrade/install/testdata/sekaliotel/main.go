// This program uses only the OpenTelemetry plug-in, and prints its counters.
package main

import (
	"fmt"
	"log"

	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/metric/noop"

	"github.com/sekali-mq/sekali/middleware/sekaliotel"
)

type provider struct{ noop.MeterProvider }

func (provider) Meter(string, ...metric.MeterOption) metric.Meter { return meter{} }

type meter struct{ noop.Meter }

func (meter) Int64Counter(name string, _ ...metric.Int64CounterOption) (metric.Int64Counter, error) {
	fmt.Println(name)
	return noop.Int64Counter{}, nil
}

func main() {
	if _, err := sekaliotel.New(sekaliotel.Config{MeterProvider: provider{}}); err != nil {
		log.Fatal(err)
	}
}
