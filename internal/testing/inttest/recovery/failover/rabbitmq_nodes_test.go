//go:build cluster

package failover

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const rabbitConfig = `listeners.tcp.1 = %[1]s
listeners.ssl.1 = %[2]s
management.tcp.ip = 127.0.0.1
management.tcp.port = %[3]s
ssl_options.cacertfile = %[4]s/ca.pem
ssl_options.certfile = %[4]s/cert.pem
ssl_options.keyfile = %[4]s/key.pem
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = true
ssl_cert_login_from = common_name
auth_mechanisms.1 = PLAIN
auth_mechanisms.2 = EXTERNAL
cluster_formation.peer_discovery_backend = classic_config
cluster_formation.classic_config.nodes.1 = n0@localhost
cluster_formation.classic_config.nodes.2 = n1@localhost
cluster_formation.classic_config.nodes.3 = n2@localhost
`

// rabbitCertificates makes an authority, and one certificate for the nodes and for the user "shop".
const rabbitCertificates = `new="openssl req -x509 -days 1 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256"
$new -subj /CN=authority -keyout ca.key -out ca.pem
$new -subj /CN=shop -keyout key.pem -out cert.pem -CA ca.pem -CAkey ca.key \
	-addext subjectAltName=DNS:localhost -addext basicConstraints=CA:FALSE`

type rabbitNode struct {
	*member
	t                       *testing.T
	name, program           string
	amqp, amqps, management string // ports
	env                     []string
}

// installRabbitMQ returns the folder of the programs of RabbitMQ 4.
func installRabbitMQ(t *testing.T) string {
	t.Helper()
	if bin := os.Getenv("SEKALI_RABBITMQ_BIN"); bin != "" {
		return bin
	}

	testkit.SkipUnlessInstalling(t, "RabbitMQ 4 (SEKALI_RABBITMQ_BIN)")
	install := exec.Command("../../../../../scripts/conda", "rabbitmq-server=4.2.5")
	install.Stderr = t.Output()
	bin, err := install.Output()
	if err != nil {
		t.Fatalf("install micromamba, or set SEKALI_RABBITMQ_BIN to a folder with rabbitmq-server 4 and epmd: %v", err)
	}

	return strings.TrimSpace(string(bin))
}

// rabbitPorts returns free ports below the ephemeral range, so that no client takes that of a stopped node.
func rabbitPorts(n int) (ports []string) {
	for port := 18000 + os.Getpid()%50*20; len(ports) < n; port++ {
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)); err == nil {
			l.Close()
			ports = append(ports, fmt.Sprint(port))
		}
	}

	return ports
}

// startRabbitMQ starts a cluster of three nodes, whose files are in dir.
func startRabbitMQ(t *testing.T, dir string) (nodes []*rabbitNode) {
	t.Helper()
	testkit.Program(t, "openssl")
	openssl := exec.Command("sh", "-ec", rabbitCertificates)
	openssl.Dir = dir
	testkit.Must(t, openssl.Run())
	testkit.Must(t, os.WriteFile(dir+"/.erlang.cookie", []byte(testkit.Name(t)), 0o400))
	testkit.Must(t, os.WriteFile(dir+"/plugins", []byte("[rabbitmq_management,rabbitmq_auth_mechanism_ssl]."), 0o600))

	bin, ports := installRabbitMQ(t), rabbitPorts(13)
	spawn(t, "epmd", exec.Command(bin+"/epmd", "-port", ports[12], "-address", "127.0.0.1"))

	for i := range 3 {
		own, base := ports[4*i:], fmt.Sprint(dir, "/n", i)
		n := &rabbitNode{t: t, name: fmt.Sprintf("n%d@localhost", i), program: bin + "/rabbitmq-server"}
		n.amqp, n.amqps, n.management = own[0], own[1], own[2]
		n.env = []string{
			"PATH=" + bin + ":" + os.Getenv("PATH"), "HOME=" + dir, "LANG=C.UTF-8", "RUNNING_UNDER_SYSTEMD=true",
			"ERL_EPMD_PORT=" + ports[12], "ERL_EPMD_ADDRESS=127.0.0.1", "RABBITMQ_DIST_PORT=" + own[3],
			"RABBITMQ_NODENAME=" + n.name, "RABBITMQ_MNESIA_BASE=" + base, "RABBITMQ_LOG_BASE=" + base, "RABBITMQ_LOGS=-",
			"RABBITMQ_CONFIG_FILE=" + base + ".conf", "RABBITMQ_ENABLED_PLUGINS_FILE=" + dir + "/plugins",
			"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=+S 1:1 +stbt u +sbwt none +sbwtdcpu none +sbwtdio none " +
				"-kernel inet_dist_use_interface {127,0,0,1}",
		}
		config := fmt.Appendf(nil, rabbitConfig, "127.0.0.1:"+n.amqp, "127.0.0.1:"+n.amqps, n.management, dir)
		testkit.Must(t, os.WriteFile(base+".conf", config, 0o600))

		n.launch()
		nodes = append(nodes, n)
	}
	for _, n := range nodes {
		n.joined()
	}

	return nodes
}

func (n *rabbitNode) launch() {
	cmd := exec.Command(n.program)
	cmd.Env = n.env
	n.member = spawn(n.t, n.name, cmd)
}

// joined waits until the node sees both others, and accepts clients.
func (n *rabbitNode) joined() {
	eventually(n.t, n.name, func() error {
		if !n.Alive() {
			n.t.Fatalf("%s has exited", n.name)
		}

		var all []struct {
			Running bool `json:"running"`
		}
		err := n.api(http.MethodGet, "nodes", "", &all)
		if err != nil || len(all) != 3 || !all[0].Running || !all[1].Running || !all[2].Running {
			return fmt.Errorf("running: %v: %w", all, err)
		}
		return n.api(http.MethodGet, "health/checks/port-listener/"+n.amqps, "", nil)
	})
}

func (n *rabbitNode) api(method, path, body string, answer any) error {
	url := "http://guest:guest@127.0.0.1:" + n.management + "/api/" + path
	req, err := http.NewRequestWithContext(n.t.Context(), method, url, strings.NewReader(body))
	testkit.Must(n.t, err)
	res, err := (&http.Client{Timeout: 20 * time.Second}).Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()

	if res.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %s", method, path, res.Status)
	}
	if answer == nil {
		return nil
	}
	return json.NewDecoder(res.Body).Decode(answer)
}
