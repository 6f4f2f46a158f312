//go:build cluster

package failover

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// rabbitWorld has one instance that reads its password from a file, and one that logs in by mTLS.
type rabbitWorld struct {
	*world
	nodes []*rabbitNode
	dir   string
}

func startOnRabbitMQ(t *testing.T) *rabbitWorld {
	t.Helper()
	db, dir := testkit.NewPostgresDatabase(t), t.TempDir()
	n := startRabbitMQ(t, dir)
	w := &rabbitWorld{nodes: n, dir: dir}
	w.newPassword(t)
	testkit.Must(t, n[0].api(http.MethodPut, "permissions/%2F/shop", `{"configure":".*","write":".*","read":".*"}`, nil))

	plain := fmt.Sprintf("amqp://shop@127.0.0.1:%s,127.0.0.1:%s,127.0.0.1:%s/?password_file=%s/password",
		n[0].amqp, n[1].amqp, n[2].amqp, dir)
	mutual := fmt.Sprintf("amqps://localhost:%s,localhost:%s,localhost:%s/?auth_mechanism=external"+
		"&cacertfile=%[4]s/ca.pem&certfile=%[4]s/cert.pem&keyfile=%[4]s/key.pem", n[2].amqps, n[1].amqps, n[0].amqps, dir)
	s := setup{Databases: []string{db}, Instances: []instance{
		{Driver: "pgxpool", Database: db, Broker: plain}, {Driver: "postgres", Database: db, Broker: mutual},
	}}
	for _, node := range n {
		s.Brokers = append(s.Brokers, "amqp://guest:guest@127.0.0.1:"+node.amqp)
	}
	w.world = start(t, s)

	return w
}

func (w *rabbitWorld) newPassword(t *testing.T) {
	t.Helper()
	password := testkit.Name(t)
	testkit.Must(t, w.nodes[0].api(http.MethodPut, "users/shop", `{"tags":"","password":"`+password+`"}`, nil))
	testkit.Must(t, os.WriteFile(w.dir+"/password", []byte(password), 0o600))
}

// leader returns the node that leads the queue of orders. It asks all nodes, because one that was frozen may not know.
func (w *rabbitWorld) leader() *rabbitNode {
	var at int
	eventually(w.t, "a leader", func() error {
		var names []string
		for _, n := range w.nodes {
			var queue struct {
				Node string `json:"node"`
			}
			if err := n.api(http.MethodGet, "queues/%2F/"+paid.Name+"?disable_stats=true", "", &queue); err != nil {
				return err
			}
			names = append(names, queue.Node)
		}

		at = slices.IndexFunc(w.nodes, func(n *rabbitNode) bool { return n.name == names[0] })
		if names = slices.Compact(names); at < 0 || len(names) > 1 {
			return fmt.Errorf("the nodes name %q", names)
		}
		return nil
	})

	return w.nodes[at]
}

func TestRabbitMQNodeFrozen(t *testing.T) {
	w := startOnRabbitMQ(t)
	for range *rounds {
		n := w.leader()
		s := w.apply(fault{Name: n.name + " frozen", Within: 30 * time.Second, Inject: n.freeze, Heal: func() {
			n.thaw()
			n.joined()
			pause(t.Context(), 10*time.Second) // the failure detector of Raft needs some heartbeats of the node
		}})
		if s.Plain < time.Second {
			t.Errorf("%s was not the leader", n.name)
		}
	}

	w.loseMajority()
	w.finish()
}

func TestRabbitMQNodesLeave(t *testing.T) {
	const target = 10 * time.Second
	w := startOnRabbitMQ(t)

	for range *rounds {
		w.apply(fault{Name: "password rotated", Within: target, Inject: func() {
			w.newPassword(t)
			testkit.Must(t, w.nodes[0].api(http.MethodDelete, "connections/username/shop", "", nil))
		}})

		n := w.leader()
		w.apply(fault{Name: "leader killed", Within: target, Inject: n.Kill, Heal: func() {
			n.launch()
			n.joined()
		}})

		w.apply(fault{Name: "rolling restart", Within: target, Inject: func() {
			for _, n := range w.nodes {
				eventually(t, "a quorum without "+n.name, func() error {
					return n.api(http.MethodGet, "health/checks/node-is-quorum-critical", "", nil)
				})
				n.stop()
				n.launch()
				n.joined()
			}
		}})
	}

	w.finish()
}

// loseMajority leaves one node. It sends heartbeats and keeps its consumers, so only the queues show the stall. It is not the
// leader, which would go on answering for its queue.
func (w *rabbitWorld) loseMajority() {
	at := slices.Index(w.nodes, w.leader())
	lost := []*rabbitNode{w.nodes[at], w.nodes[(at+1)%len(w.nodes)]}

	w.apply(fault{Name: "majority lost", Within: 30 * time.Second, FromEnd: true, Inject: func() {
		began := time.Now()
		lost[0].freeze()
		lost[1].freeze()
		w.await(began, of("unready", 0), of("unready", 1))

		lost[0].thaw()
		lost[1].thaw()
	}})
}
