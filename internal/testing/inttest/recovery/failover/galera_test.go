//go:build cluster

package failover

import (
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestGaleraWriterKilled(t *testing.T) {
	for round := range *rounds {
		victim := round % 3
		t.Run(fmt.Sprint("node", victim), func(t *testing.T) {
			nodes, broker := startGalera(t), testkit.NewVirtualHost(t)
			in := instance{
				Driver: "mysql", Database: galeraDSN(balanceGalera(t, nodes)), Broker: broker,
				Extra: "UPDATE counters SET n = n + 1 WHERE id = 1", // for certification conflicts
			}
			s := setup{Instances: []instance{in, in}, Brokers: []string{broker}}
			for _, n := range nodes {
				s.Databases = append(s.Databases, galeraDSN(n.client))
			}

			w := start(t, s)
			w.apply(fault{Name: "one of three writers killed", Inject: nodes[victim].Kill, Within: 15 * time.Second})
			w.finish()

			var excess int
			testkit.Must(t, w.db().QueryRow(
				"SELECT n - (SELECT COUNT(*) FROM effects WHERE step = 'paid') FROM counters WHERE id = 1").Scan(&excess))
			if excess != 0 {
				t.Errorf("the contended counter is off by %d", excess)
			}
		})
	}
}
