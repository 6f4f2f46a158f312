//go:build long

package contract

import (
	"testing"

	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func startNATS(t *testing.T) *server {
	n, err := servers.StartNATS(t.TempDir())
	testkit.Must(t, err)
	t.Cleanup(n.Stop)

	return &server{
		address: n.Address(), connect: nats.Open, stalls: true,
		down: n.Stop, up: func() { testkit.Must(t, n.Start()) },
	}
}
