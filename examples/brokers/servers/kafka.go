// Package servers runs brokers inside of a test or an example, on the loopback interface. NATS needs the build tag
// "long", because its server takes a minute to compile.
package servers

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kfake"
)

// Kafka is franz-go's fake, which speaks Kafka's protocol and keeps its topics in memory.
type Kafka struct {
	// Cluster lets a test inject faults.
	Cluster *kfake.Cluster
}

// StartKafka starts one broker on a free port.
func StartKafka() (*Kafka, error) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		return nil, fmt.Errorf("start the Kafka fake: %w", err)
	}

	return &Kafka{cluster}, nil
}

// Address returns "host:port".
func (k *Kafka) Address() string { return strings.Join(k.Cluster.ListenAddrs(), ",") }

// Stop ends the broker, and its topics with it.
func (k *Kafka) Stop() { k.Cluster.Close() }
