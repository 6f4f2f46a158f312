//go:build long

package contract

import (
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// kafkaNode is a broker and controller of a cluster, configured as in scripts/kafka.
type kafkaNode struct {
	t         *testing.T
	dir       string
	args, env []string
	log       testkit.Log
	kill      func()
}

// startKafkaCluster returns three nodes, indexed by their IDs. The service logs in with SCRAM over TLS.
func startKafkaCluster(t *testing.T) (*server, []*kafkaNode) {
	testkit.KafkaURL(t)
	jars, password := testkit.Jars(t, "scripts/kafka"), rand.Text()
	keystore, ca := createKeystore(t, password)

	nodes, hosts := make([]*kafkaNode, 3), map[string][]string{}
	var voters []string
	for id := range nodes {
		n := &kafkaNode{t: t, dir: t.TempDir(), env: []string{"ADDRESS=127.0.0.1", "PASSWORD=" + password}}
		testkit.Must(t, os.CopyFS(n.dir, os.DirFS("../../../../scripts/kafka")))
		for _, name := range []string{"PORT", "SASL_PORT", "TLS_PORT", "INTERNAL_PORT", "CONTROLLER_PORT"} {
			port := freeNodePort(t)
			n.env = append(n.env, fmt.Sprint(name, "=", port))
			hosts[name] = append(hosts[name], fmt.Sprint("127.0.0.1:", port))
		}
		nodes[id], voters = n, append(voters, fmt.Sprint(id, "@", hosts["CONTROLLER_PORT"][id]))
	}

	for id, n := range nodes {
		n.args = []string{
			"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m", "-cp", ".:" + jars + ":" + jars + "/*",
			"-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info", "Kafka",
			fmt.Sprint("node.id=", id), "controller.quorum.voters=" + strings.Join(voters, ","),
			"ssl.keystore.location=" + keystore, "num.partitions=3",
			"default.replication.factor=3", "offsets.topic.replication.factor=3", "min.insync.replicas=2",
		}
	}
	startNodes(nodes...)

	serviceURL := "kafka+ssl://sekali:" + password + "@" + strings.Join(hosts["TLS_PORT"], ",") +
		kafkaQuery + "&sasl=scram-sha-512&cacertfile=" + ca

	return kafkaServer(t, serviceURL, "kafka://"+strings.Join(hosts["PORT"], ","), stormSite), nodes
}

// startNodes returns when all nodes serve. It launches them first, because a node waits for a majority.
func startNodes(nodes ...*kafkaNode) {
	const started = "Kafka Server started"
	before := make([]int, len(nodes))
	for i, n := range nodes {
		before[i] = n.log.Count(started)
		n.launch()
	}
	for i, n := range nodes {
		if !testkit.Poll(3*time.Minute, func() bool { return n.log.Count(started) > before[i] }) {
			n.t.Fatalf("a node does not start:\n%s", n.log.String())
		}
	}
}

// launch uses a shell that kills the node when its input ends, which also happens if the test dies.
func (n *kafkaNode) launch() {
	cmd := exec.Command("sh", slices.Concat([]string{"-c", `java "$@" & read _; kill -9 $!; wait`, "sh"}, n.args)...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = n.dir, append(os.Environ(), n.env...), &n.log, &n.log
	input, err := cmd.StdinPipe()
	testkit.Must(n.t, err)
	testkit.Must(n.t, cmd.Start())

	n.kill = func() { input.Close(); cmd.Wait() }
	n.t.Cleanup(n.kill)
}

func createKeystore(t *testing.T, password string) (keystore, ca string) {
	dir := t.TempDir()
	for _, args := range []string{
		"-genkeypair -keyalg EC -dname CN=127.0.0.1 -ext san=ip:127.0.0.1", "-exportcert -rfc -file ca.pem",
	} {
		keytool := exec.Command("keytool", strings.Fields(args+" -keystore keystore.p12 -storepass "+password)...)
		keytool.Dir, keytool.Stderr = dir, t.Output()
		testkit.Must(t, keytool.Run())
	}

	return filepath.Join(dir, "keystore.p12"), filepath.Join(dir, "ca.pem")
}

// triedPorts is shared by all clusters of the process, because a node binds its ports long after they were found free.
var triedPorts atomic.Int32

// freeNodePort stays below the ports of scripts/services and of outgoing connections, so a dead node keeps its ports.
func freeNodePort(t *testing.T) int {
	t.Helper()
	base := 12000 + os.Getpid()%200*30
	for {
		port := base + int(triedPorts.Add(1))
		if port >= 20000 {
			t.Fatal("no port is free")
		}
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)); err == nil {
			l.Close()
			return port
		}
	}
}
