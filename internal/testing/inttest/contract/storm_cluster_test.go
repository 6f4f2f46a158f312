//go:build long

package contract

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// All connections of the service use SCRAM over TLS. Each node that dies leads partitions that the service reads and
// writes, and the service must catch up without it.
func TestKafkaLeaderDiesAmongThreeNodes(t *testing.T) {
	testkit.Heavy(t)
	server, nodes := startKafkaCluster(t)
	s := newKafkaStorm(t, server)
	s.startAll()

	kill := func(role string, node *kafkaNode) {
		s.catchRound(beforeCommit)
		began := time.Now()
		node.kill()
		s.release()
		s.sendRound(false)
		s.settle("two nodes have served all records", func() bool { return len(s.effects(done.Name)) == len(s.jobs) })
		t.Logf("the service has caught up %.0f s after the death of %s", time.Since(began).Seconds(), role)
	}

	coordinator := s.coordinator()
	leader := (coordinator + 1) % len(nodes) // the partitions are spread evenly
	kill("a leader", nodes[leader])
	startNodes(nodes[leader])
	s.settle("all replicas are in sync", s.inSync)
	kill("the group's coordinator", nodes[s.coordinator()])

	s.finish()
	s.checkRecords()
}

func (s kafkaStorm) coordinator() int {
	s.awaitMembers(s.size)
	request := kmsg.FindCoordinatorRequest{CoordinatorKey: s.group}
	response, err := request.RequestWith(s.t.Context(), s.server.admin)
	testkit.Must(s.t, err)
	testkit.Must(s.t, kerr.ErrorForCode(response.ErrorCode))

	return int(response.NodeID)
}

func (s kafkaStorm) inSync() bool {
	lags := func(p kmsg.MetadataResponseTopicPartition) bool { return len(p.ISR) < len(p.Replicas) }
	response, err := kmsg.NewPtrMetadataRequest().RequestWith(s.t.Context(), s.server.admin)

	return err == nil && !slices.ContainsFunc(response.Topics, func(topic kmsg.MetadataResponseTopic) bool {
		return slices.ContainsFunc(topic.Partitions, lags)
	})
}
