//go:build long

package blackbox

import (
	"testing"
	"time"
)

func TestProviderOutageWithABacklog(t *testing.T) {
	providerOutage(t, 1000, 100, 10*time.Second)
}
