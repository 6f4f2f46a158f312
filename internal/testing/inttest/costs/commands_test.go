//go:build !race

package costs

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The counts include the handshakes of the connections, which are longer on some servers.
func TestRoundTripsOfCommands(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	cli := filepath.Join(t.TempDir(), "sekali")
	build := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-o", cli, "./cmd/sekali")
	build.Dir = "../../../.."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	for driver, limits := range map[string]map[string]int{
		postgres: {"dlq list": 48, "retries list": 53}, // measured: 43 and 48
		mysql:    {"dlq list": 73, "retries list": 76}, // 67 and 69
	} {
		t.Run(driver, func(t *testing.T) {
			s := newShop(t, driver, 1)
			s.open()
			s.start()
			s.must(s.app.Close())

			for command, limit := range limits {
				args := append(strings.Fields(command), "--inbox", "shop="+s.source)
				cost := lowest(2, func() counts {
					before := s.proxy.RoundTrips() // the CLI has a pool of its own
					if out, err := exec.CommandContext(t.Context(), cli, args...).CombinedOutput(); err != nil {
						t.Fatalf("%s: %v: %s", command, err, out)
					}
					return counts{trips: int(s.proxy.RoundTrips() - before)}
				})
				if cost.trips > limit {
					t.Errorf("%s takes %d round trips, want at most %d", command, cost.trips, limit)
				}
			}
		})
	}
}
