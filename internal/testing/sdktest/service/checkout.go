//go:build long && !released

package main

import (
	"context"
	"net/http"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
)

const build = "new"

var (
	stripeFindConfig = calls.Config{Remembers: 24 * time.Hour, FindAfter: 3 * time.Second}
	payPalConfig     = calls.Config{Remembers: 6 * time.Hour, Header: "PayPal-Request-Id"}
)

func midtransTransport(ctx context.Context) http.RoundTripper { return transport.For(ctx) }

func declare(c calls.Config) calls.Config {
	c.OnlyTransport = true
	return c
}
