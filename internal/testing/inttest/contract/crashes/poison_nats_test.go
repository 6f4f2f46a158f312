//go:build long

package crashes

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func init() { recipes["nats"] = nats.Open }

// NATS redelivers after 10 s, to any instance, and the recipe cannot tell.
func TestOneMessageOf400CrashesTheProcessOnNATS(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 3} {
		t.Run(fmt.Sprint(n, " instances"), func(t *testing.T) {
			t.Parallel()
			server, err := servers.StartNATS(t.TempDir())
			testkit.Must(t, err)
			t.Cleanup(server.Stop)

			scenario{Recipe: "nats", Broker: server.Address(), Messages: 400, Poison: []int{200}, Instances: n}.run(t, 6)
		})
	}
}
