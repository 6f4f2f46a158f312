//go:build long

package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"

	"github.com/midtrans/midtrans-go"

	"github.com/sekali-mq/sekali/middleware/calls"
)

// transport is the only way of the SDKs to the network. It keeps connections, and uses no proxy.
var transport = calls.Transport{Base: &http.Transport{DialContext: dialProvider, MaxIdleConnsPerHost: 16}}

func dialProvider(ctx context.Context, network, address string) (net.Conn, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil || address != *provider || !net.ParseIP(host).IsLoopback() {
		return nil, fmt.Errorf("dial %q: not the local provider", address)
	}
	return new(net.Dialer).DialContext(ctx, network, address)
}

func providerURL() string { return "http://" + *provider }

// localMidtrans replaces the base URL, for which the SDK has no setting.
type localMidtrans struct{ midtrans.HttpClient }

func (l localMidtrans) Call(
	method, url string, key *string, options *midtrans.ConfigOptions, body io.Reader, result any,
) *midtrans.Error {
	url = providerURL() + strings.TrimPrefix(url, midtrans.Sandbox.BaseUrl())
	return l.HttpClient.Call(method, url, key, options, body, result)
}
