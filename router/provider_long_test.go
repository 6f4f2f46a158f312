//go:build long

package router_test

import (
	"testing"
	"time"
)

func TestProviderOutageWithABacklog(t *testing.T) {
	providerOutage(t, 1000, 100, 10*time.Second)
}
