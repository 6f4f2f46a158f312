//go:build cluster

package failover

import (
	"database/sql"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const galeraProvider = "/usr/lib/galera/libgalera_smm.so"

type galeraNode struct {
	*member
	dir                     string
	client, group, transfer string // addresses
}

func galeraDSN(address string) string { return "shop:secret@tcp(" + address + ")/shop" }

// startGalera starts three writers with an empty database. They recover a prepared view of the cluster from copies of
// one data folder, so they need no tools for state transfer. For the same reason, a killed node cannot rejoin.
func startGalera(t *testing.T) []*galeraNode {
	t.Helper()
	if _, err := os.Stat(galeraProvider); err != nil {
		testkit.Program(t, "galera-4")
	}
	root, err := os.MkdirTemp("", "galera") // short enough for Unix sockets
	testkit.Must(t, err)
	t.Cleanup(func() { os.RemoveAll(root) })

	var nodes []*galeraNode
	var peers []string
	free := galeraAddresses(t, 9)
	for i := range 3 {
		dir := filepath.Join(root, fmt.Sprint(i))
		nodes = append(nodes, &galeraNode{dir: dir, client: free[i], group: free[3+i], transfer: free[6+i]})
		peers = append(peers, nodes[i].group)
	}

	nodes[0].initialize(t)
	for _, n := range nodes[1:] {
		testkit.Must(t, os.CopyFS(n.dir, os.DirFS(nodes[0].dir)))
	}

	id := func(i int) string { return fmt.Sprintf("%d0000000-0000-1000-8000-00000000000%[1]d", i+1) }
	view := fmt.Sprintf("#vwbeg\nview_id: 3 %s 2\nbootstrap: 0\nmember: %[1]s 0\nmember: %s 0\nmember: %s 0\n#vwend\n",
		id(0), id(1), id(2))
	for i, n := range nodes {
		testkit.Must(t, os.WriteFile(filepath.Join(n.dir, "gvwstate.dat"), []byte("my_uuid: "+id(i)+"\n"+view), 0o600))
		n.launch(t, "--wsrep-cluster-address=gcomm://"+strings.Join(peers, ","))
	}
	for _, n := range nodes {
		n.await(t, len(nodes))
	}

	return nodes
}

// galeraAddresses returns free ports below those that the kernel gives to outgoing connections.
func galeraAddresses(t *testing.T, n int) (free []string) {
	for port := 18300; len(free) < n; port++ {
		if port == 19000 {
			t.Fatal("no free ports")
		}
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)); err == nil {
			free = append(free, l.Addr().String())
			l.Close()
		}
	}

	return free
}

func (n *galeraNode) command(t *testing.T, args ...string) *exec.Cmd {
	me, err := user.Current()
	testkit.Must(t, err)

	return exec.Command("/usr/sbin/mariadbd", append([]string{
		"--no-defaults", "--user=" + me.Username, "--datadir=" + n.dir, "--skip-name-resolve",
		"--innodb-log-file-size=16M", "--character-set-server=utf8mb4",
	}, args...)...)
}

// initialize leaves the data folder of a cluster of one node that was shut down cleanly.
func (n *galeraNode) initialize(t *testing.T) {
	testkit.Must(t, os.Mkdir(n.dir, 0o700))
	script := []byte("CREATE DATABASE shop;\nCREATE DATABASE mysql;\nUSE mysql;\n")
	for _, name := range []string{"system_tables", "performance_tables"} {
		files, _ := filepath.Glob("/usr/share/m*/m*_" + name + ".sql")
		if len(files) == 0 {
			t.Fatal("install the package mariadb-server-core")
		}
		text, err := os.ReadFile(files[0])
		testkit.Must(t, err)
		script = append(script, text...)
	}

	bootstrap := n.command(t, "--bootstrap")
	bootstrap.Stdin = strings.NewReader(string(script) +
		"FLUSH PRIVILEGES;\nGRANT ALL ON shop.* TO shop@'127.0.0.1' IDENTIFIED BY 'secret';\n")
	if out, err := bootstrap.CombinedOutput(); err != nil {
		t.Fatalf("bootstrap: %v\n%s", err, out)
	}

	n.launch(t, "--wsrep-new-cluster", "--wsrep-cluster-address=gcomm://")
	n.await(t, 1)
	n.stop()
}

func (n *galeraNode) launch(t *testing.T, args ...string) {
	host, port, _ := net.SplitHostPort(n.client)
	n.member = spawn(t, "galera", n.command(t, append(args,
		"--bind-address="+host, "--port="+port, "--socket="+n.dir+".sock", "--pid-file="+n.dir+".pid",
		"--binlog-format=ROW", "--innodb-autoinc-lock-mode=2", "--wsrep-on=ON", "--wsrep-sst-method=skip",
		"--wsrep-provider="+galeraProvider, "--wsrep-node-name=n"+port, "--wsrep-node-address="+n.group,
		"--wsrep-provider-options=gcache.size=16M;gmcast.listen_addr=tcp://"+n.group+";ist.recv_addr="+n.transfer,
	)...))
}

func (n *galeraNode) await(t *testing.T, size int) {
	db, err := sql.Open("mysql", galeraDSN(n.client)+"?readTimeout=3s")
	testkit.Must(t, err)
	defer db.Close()

	eventually(t, "Galera", func() error {
		if !n.Alive() {
			t.Fatal("a node has exited")
		}
		return db.QueryRow(`SELECT 1 FROM information_schema.global_status
			WHERE (variable_name, variable_value) IN (('WSREP_READY', 'ON'), ('WSREP_CLUSTER_SIZE', ?))
			HAVING COUNT(*) = 2`, fmt.Sprint(size)).Scan(new(int))
	})
}

// balanceGalera is a TCP load balancer. It passes connections in turn to the nodes that accept them.
func balanceGalera(t *testing.T, nodes []*galeraNode) (address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	t.Cleanup(func() { listener.Close() })

	forward := func(client net.Conn, turn int) {
		defer client.Close()
		for i := range nodes {
			if server, err := net.Dial("tcp", nodes[(turn+i)%len(nodes)].client); err == nil {
				go func() { io.Copy(server, client); server.Close() }()
				io.Copy(client, server)
				return
			}
		}
	}
	go func() {
		for turn := 0; ; turn++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(client, turn)
		}
	}()

	return listener.Addr().String()
}
