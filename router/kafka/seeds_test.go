package kafka

import (
	"net"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestClientsGetASilentHostOnlyAfterItAnswers(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	testkit.Must(t, err)
	t.Cleanup(cluster.Close)
	frozen, err := net.Listen("tcp", "127.0.0.1:0")
	testkit.Must(t, err)

	b, err := newTransport("kafka://"+frozen.Addr().String()+","+cluster.ListenAddrs()[0], Config{})
	testkit.Must(t, err)
	defer b.Close()
	seeds := func() []string {
		client, err := b.newClient()
		testkit.Must(t, err)
		defer client.Close()

		return client.OptValue(kgo.SeedBrokers).([]string)
	}

	_, err = b.Connect(t.Context())
	testkit.Must(t, err)
	if got := seeds(); !slices.Equal(got, cluster.ListenAddrs()) {
		t.Errorf("a client has the seeds %v, want only %v", got, cluster.ListenAddrs())
	}

	thawed, err := kfake.NewCluster(kfake.NumBrokers(1),
		kfake.ListenFn(func(string, string) (net.Listener, error) { return frozen, nil }))
	testkit.Must(t, err)
	t.Cleanup(thawed.Close)
	testkit.Until(t, "clients get both hosts", func() bool { return len(seeds()) == 2 })
}
