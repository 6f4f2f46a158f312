//go:build long

package main

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/midtrans/midtrans-go"
	"github.com/midtrans/midtrans-go/coreapi"
	"github.com/plutov/paypal/v4"
	"github.com/stripe/stripe-go/v87"

	"github.com/sekali-mq/sekali/middleware/calls"
)

// integration is what a user writes for one provider.
type integration struct {
	config calls.Config
	charge func(ctx context.Context, order string) (id string, err error)
}

var integrations = map[string]func() integration{
	"stripe":      withStripe,
	"stripe-find": withStripeSearch,
	"paypal":      withPayPal,
	"midtrans":    func() integration { return integration{calls.Config{Remembers: 5 * time.Minute}, chargeMidtrans} },
}

func classify(status int, err error) error {
	if status == http.StatusTooManyRequests {
		return calls.NotMade(err)
	}
	return err
}

func stripeClient() *stripe.Client {
	return stripe.NewClient("local", stripe.WithBackends(stripe.NewBackendsWithConfig(&stripe.BackendConfig{
		HTTPClient:      &http.Client{Transport: transport},
		URL:             stripe.String(providerURL()),
		EnableTelemetry: new(false),
		LeveledLogger:   &stripe.LeveledLogger{Level: stripe.LevelNull},
	})))
}

// withStripe leaves the SDK's retries on. The SDK makes a random key in each attempt.
func withStripe() integration {
	client := stripeClient()

	return integration{calls.Config{Remembers: 24 * time.Hour}, func(ctx context.Context, order string) (string, error) {
		params := &stripe.PaymentIntentCreateParams{
			Amount: stripe.Int64(1000), Currency: stripe.String("usd"), Confirm: new(true), Description: &order,
		}
		params.AddMetadata("call", calls.Key(ctx))

		intent, err := client.V1PaymentIntents.Create(ctx, params)
		if refusal, ok := errors.AsType[*stripe.Error](err); ok {
			return "", classify(refusal.HTTPStatusCode, err)
		}
		return intent.ID, err
	}}
}

func withStripeSearch() integration {
	client := stripeClient()
	config := calls.Config{Remembers: 24 * time.Hour, FindAfter: 3 * time.Second}

	config.Find = func(ctx context.Context, key string) (*message.Message, error) {
		query := stripe.SearchParams{Query: "metadata['call']:'" + key + "'"}
		for intent, err := range client.V1PaymentIntents.Search(ctx, &stripe.PaymentIntentSearchParams{SearchParams: query}).All(ctx) {
			if err != nil {
				return nil, err
			}
			return answer(intent.ID), nil
		}
		return nil, nil
	}
	return integration{config, withStripe().charge}
}

// withPayPal fetches its OAuth token inside the first call.
func withPayPal() integration {
	client := &paypal.Client{
		Client: &http.Client{Transport: transport}, ClientID: "local", Secret: "local", APIBase: providerURL(),
	}
	config := calls.Config{Remembers: 6 * time.Hour, Header: "PayPal-Request-Id"}

	return integration{config, func(ctx context.Context, order string) (string, error) {
		capture, err := client.CaptureOrder(ctx, order, paypal.CaptureOrderRequest{})
		if refusal, ok := errors.AsType[*paypal.ErrorResponse](err); ok {
			return "", classify(refusal.Response.StatusCode, err)
		}
		return capture.ID, err
	}}
}

// chargeMidtrans has a client for each call, because the SDK drops the context.
func chargeMidtrans(ctx context.Context, order string) (string, error) {
	client := coreapi.Client{ServerKey: "local", Env: midtrans.Sandbox}
	client.HttpClient = localMidtrans{&midtrans.HttpClientImplementation{
		HttpClient: &http.Client{Transport: transport.For(ctx)},
		Logger:     &midtrans.LoggerImplementation{LogLevel: midtrans.NoLogging},
	}}

	res, err := client.ChargeTransaction(&coreapi.ChargeReq{
		PaymentType:        coreapi.PaymentTypeGopay,
		TransactionDetails: midtrans.TransactionDetails{OrderID: order, GrossAmt: 10_000},
	})
	if err != nil {
		return "", classify(err.StatusCode, err)
	}
	if res.TransactionID == "" { // HTTP 202 is no error for the SDK
		return "", errors.New("an earlier request is in progress")
	}
	return res.TransactionID, nil
}
