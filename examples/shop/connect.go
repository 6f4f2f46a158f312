package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	_ "github.com/lib/pq"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/exporters/stdout/stdouttrace"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	"github.com/sekali-mq/sekali/examples/shop/fake"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
)

// environment is what the variables name, or its stand-ins.
type environment struct {
	telemetry *sekaliotel.Telemetry
	settings  settings

	closers []func() error
}

func connect() (*environment, error) {
	e := &environment{}
	if err := errors.Join(e.openTelemetry(), e.findProviders()); err != nil {
		return nil, errors.Join(err, e.close())
	}

	return e, nil
}

func (e *environment) close() (err error) {
	for _, closer := range slices.Backward(e.closers) {
		err = errors.Join(err, closer())
	}

	return err
}

// chooseStore returns PostgreSQL, or else a file.
func chooseStore() inbox.Database {
	if url := os.Getenv("DATABASE_URL"); url != "" {
		return pginbox.Connect("postgres", url, pginbox.Config{})
	}

	return sqliteinbox.Connect("shop.db", sqliteinbox.Config{})
}

// openTelemetry writes spans to a file. For Jaeger or Tempo, give the provider an OTLP exporter with WithBatcher.
func (e *environment) openTelemetry() error {
	provider := sdktrace.NewTracerProvider()
	if name := os.Getenv("TRACE_FILE"); name != "" {
		file, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600) //nolint:gosec // the operator names it
		if err != nil {
			return err
		}
		e.closers = append(e.closers, file.Close)

		exporter, err := stdouttrace.New(stdouttrace.WithWriter(file))
		if err != nil {
			return err
		}
		provider.RegisterSpanProcessor(sdktrace.NewSimpleSpanProcessor(exporter))
	}
	otel.SetTracerProvider(provider)

	telemetry, err := sekaliotel.New(sekaliotel.Config{})
	if err != nil {
		return err
	}
	otel.SetTextMapPropagator(telemetry.Propagator())
	e.telemetry = telemetry

	return nil
}

func (e *environment) findProviders() (err error) {
	s := &e.settings
	if s.payWithin, err = time.ParseDuration(cmp.Or(os.Getenv("PAY_WITHIN"), "15m")); err != nil {
		return fmt.Errorf("PAY_WITHIN: %w", err)
	}

	if s.paymentsURL = os.Getenv("PAYMENTS_URL"); s.paymentsURL == "" {
		payments := fake.StartPayments(func(p fake.Payment) { fmt.Printf("%s of %d cents for order %s\n", p.Kind, p.Cents, p.Order) })
		s.paymentsURL, e.closers = payments.URL, append(e.closers, payments.Close)
	}

	if s.smtpAddress = os.Getenv("SMTP_ADDRESS"); s.smtpAddress == "" {
		mails, err := fake.StartMail(func(m fake.Mail) { fmt.Printf("mail to %s: %s\n", m.To, m.Subject) })
		if err != nil {
			return err
		}
		s.smtpAddress, e.closers = mails.Addr().String(), append(e.closers, mails.Close)
	}

	return nil
}
