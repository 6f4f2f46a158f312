// Package servers runs brokers inside of a test or an example, on the loopback interface. NATS needs the build tag
// "long", because its server takes a minute to compile.
package servers

import (
	"fmt"
	"net/netip"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Kafka is franz-go's fake, which speaks Kafka's protocol. Its methods are for one goroutine at a time.
type Kafka struct {
	// Cluster lets a test inject faults. Start replaces it.
	Cluster *kfake.Cluster

	folder string
	port   int
}

// StartKafka starts one broker on a free port, with its topics in memory.
func StartKafka() (*Kafka, error) { return StartKafkaIn("") }

// StartKafkaIn is StartKafka with the data in folder, where it survives Stop.
func StartKafkaIn(folder string) (*Kafka, error) {
	k := &Kafka{folder: folder}
	return k, k.Start()
}

// Address returns "host:port". It stays the same over restarts.
func (k *Kafka) Address() string { return fmt.Sprintf("127.0.0.1:%d", k.port) }

// Start starts a stopped broker on the same port.
func (k *Kafka) Start() error {
	cluster, err := kfake.NewCluster(kfake.Ports(k.port), kfake.DataDir(k.folder))
	if err != nil {
		return fmt.Errorf("start the Kafka fake: %w", err)
	}
	k.Cluster, k.port = cluster, int(netip.MustParseAddrPort(cluster.ListenAddrs()[0]).Port())
	cluster.ControlKey(int16(kmsg.JoinGroup), shortenRebalance)
	watchSessions(cluster)

	return nil
}

// shortenRebalance ends a rebalance before any session does. Unlike Kafka, the fake lets the session of a waiting member
// expire without an answer, and restarts the rebalance's timer at each join. After a kill, the members that time out and
// join again would prolong it forever.
func shortenRebalance(r kmsg.Request) (_ kmsg.Response, _ error, answered bool) { //nolint:revive // kfake's signature
	if join, ok := r.(*kmsg.JoinGroupRequest); ok {
		join.RebalanceTimeoutMillis = min(join.RebalanceTimeoutMillis, join.SessionTimeoutMillis/2)
	}

	return nil, nil, false
}

// Stop shuts the broker down, if it runs.
func (k *Kafka) Stop() { k.Cluster.Close() }
