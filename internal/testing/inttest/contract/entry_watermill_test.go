//go:build !long

package contract

import "testing"

func onStock(string) func(*testing.T, site) *server {
	return func(t *testing.T, _ site) *server {
		t.Skip("the stock Pub/Subs need the tag long")
		return nil
	}
}

func watermillOn(string) entry { return nil }
