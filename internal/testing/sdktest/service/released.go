//go:build long && released

package main

import (
	"context"
	"net/http"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
)

const build = "old"

// As the guide of the release has it. Neither PayPal nor Midtrans gets a key this way.
var (
	stripeFindConfig = calls.Config{Remembers: 24 * time.Hour}
	payPalConfig     = calls.Config{Remembers: 6 * time.Hour}
)

func midtransTransport(context.Context) http.RoundTripper { return transport }

func declare(c calls.Config) calls.Config { return c }
