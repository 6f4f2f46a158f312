//go:build long

package drill

import (
	"testing"

	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// server is a broker that no other test uses.
type server struct {
	url string
	// reachable by the CLI.
	reachable bool
	// watermill names the services that are Watermill applications.
	watermill []string
	stock     stockTopic
	// lanes gives stock key lanes. Billing has those if stock is inLanes.
	lanes bool
	// queued returns the bodies in a queue once no one consumes it, and leaves them there. It is nil if it cannot.
	queued func(queue string) [][]byte
	// lose destroys all queues, and returns the broker that is left or takes its place.
	lose func() server
}

func onRabbitMQ(t *testing.T) server {
	s := server{url: testkit.NewVirtualHost(t), reachable: true}
	ch := testkit.Channel(t, s.url)

	s.queued = func(queue string) (bodies [][]byte) {
		own := testkit.Channel(t, s.url)
		testkit.Until(t, "the broker has noticed the kill", func() bool {
			q, err := own.QueueDeclarePassive(queue, true, false, false, false, nil)
			return err == nil && q.Consumers == 0
		})
		for {
			d, ok, err := own.Get(queue, false)
			if testkit.Must(t, err); !ok {
				break
			}
			bodies = append(bodies, d.Body)
		}
		testkit.Must(t, own.Close())
		testkit.Until(t, "they are back", func() bool { return testkit.Depth(t, ch, queue) == len(bodies) })
		return bodies
	}
	s.lose = func() server {
		for _, queue := range testkit.Queues(t, s.url) {
			_, err := ch.QueueDelete(queue, false, false, false)
			testkit.Must(t, err)
		}
		return s
	}

	return s
}

func onActiveMQ(t *testing.T) server {
	private := testkit.Start(t, "activemq")

	return server{url: private.URL(), reachable: true, lose: func() server { private.Kill(); return onActiveMQ(t) }}
}

// onNATS is a Watermill Pub/Sub, to which the CLI has no connection.
func onNATS(t *testing.T) server {
	n, err := servers.StartNATS(t.TempDir())
	testkit.Must(t, err)
	t.Cleanup(n.Stop)

	return server{url: n.Address(), lose: func() server { n.Stop(); return onNATS(t) }}
}
