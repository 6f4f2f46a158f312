package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"

	"github.com/sekali-mq/sekali/middleware/calls"
)

// Charge is the provider's answer. A refusal is an answer, too.
type Charge struct {
	Order    Order `json:"order"`
	Accepted bool  `json:"accepted"`
}

// calls.Transport sends the call's Idempotency-Key, which is the same in every attempt.
var providerHTTP = &http.Client{Transport: otelhttp.NewTransport(calls.Transport{})}

func (s *shop) charge(ctx context.Context, o Order) (Charge, error) {
	accepted, err := s.post(ctx, "/charge", o)
	return Charge{Order: o, Accepted: accepted}, err
}

func (s *shop) refund(ctx context.Context, o Order) (struct{}, error) {
	accepted, err := s.post(ctx, "/refund", o)
	if err == nil && !accepted {
		err = calls.NotMade(fmt.Errorf("the refund of order %s was refused", o.ID))
	}

	return struct{}{}, err
}

// post returns an error if the outcome is not known.
func (s *shop) post(ctx context.Context, path string, o Order) (accepted bool, err error) {
	form := url.Values{"merchant": {tenant(ctx)}, "order": {o.ID}, "cents": {strconv.Itoa(o.Cents)}}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.paymentsURL+path, strings.NewReader(form.Encode()))
	if err != nil {
		return false, err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")

	res, err := providerHTTP.Do(req)
	if err != nil {
		return false, err
	}
	defer res.Body.Close()

	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusPaymentRequired {
		return false, fmt.Errorf("the provider answered %s", res.Status)
	}

	return res.StatusCode == http.StatusOK, nil
}
