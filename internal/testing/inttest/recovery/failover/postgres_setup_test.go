//go:build cluster

package failover

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

type postgresNode struct {
	*member
	dir, port string
}

// postgresPair is a primary with a synchronous standby, and a PgBouncer that follows promotions.
type postgresPair struct {
	t                *testing.T
	root, bin        string
	owner            *syscall.Credential // nil unless the test runs as root
	primary, standby *postgresNode
	pooler           postgresNode
}

func postgresURL(port string) string {
	return "postgres://shop@127.0.0.1:" + port + "/postgres?sslmode=disable"
}

// postgresPort returns a free port below those that the kernel gives to outgoing connections.
func postgresPort(from int) string {
	for {
		port := strconv.Itoa(from + rand.N(300))
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			l.Close()
			return port
		}
	}
}

func startPostgres(t *testing.T) *postgresPair {
	t.Helper()
	p := startPrimary(t)
	p.newStandby()

	return p
}

// startPrimary returns a pair whose standby does not run.
func startPrimary(t *testing.T) *postgresPair {
	t.Helper()
	testkit.Program(t, "pgbouncer")
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if len(found) == 0 {
		t.Skip("install the package postgresql")
	}
	root, err := os.MkdirTemp("", "postgres")
	testkit.Must(t, err)
	t.Cleanup(func() { os.RemoveAll(root) })

	p := &postgresPair{
		t: t, root: root, bin: filepath.Dir(found[len(found)-1]),
		primary: &postgresNode{dir: filepath.Join(root, "1"), port: postgresPort(16000)},
		standby: &postgresNode{dir: filepath.Join(root, "2"), port: postgresPort(16300)},
		pooler:  postgresNode{port: postgresPort(16600)},
	}
	if os.Getuid() == 0 { // the servers refuse that
		owner, err := user.Lookup("postgres")
		testkit.Must(t, err)
		uid, _ := strconv.Atoi(owner.Uid)
		gid, _ := strconv.Atoi(owner.Gid)
		p.owner = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
		testkit.Must(t, os.Chown(root, uid, gid))
	}

	p.initialize(p.primary.dir)
	p.launch(p.primary)
	p.pooler.member = spawn(t, "pgbouncer", p.command("pgbouncer", p.configurePooler()))
	p.await(&p.pooler, "SELECT 1")

	return p
}

// initialize switches checksums on, because pg_upgrade needs the same setting in versions whose defaults differ.
func (p *postgresPair) initialize(dir string) {
	p.run("initdb", "-D", dir, "-U", "shop", "-A", "trust", "-E", "UTF8", "--locale=C", "--data-checksums", "--no-sync")
}

func (p *postgresPair) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.SysProcAttr = p.root, &syscall.SysProcAttr{Credential: p.owner}
	return cmd
}

func (p *postgresPair) run(program string, args ...string) {
	if out, err := p.command(filepath.Join(p.bin, program), args...).CombinedOutput(); err != nil {
		p.t.Fatalf("%s: %v\n%s", program, err, out)
	}
}

func (p *postgresPair) launch(n *postgresNode) {
	n.member = spawn(p.t, "postgres", p.command(filepath.Join(p.bin, "postgres"), "-D", n.dir, "-h", "127.0.0.1",
		"-p", n.port, "-k", "", "-c", "shared_buffers=16MB", "-c", "dynamic_shared_memory_type=mmap"))
	p.t.Cleanup(n.crash)
	p.await(n, "SELECT 1")
}

// exec fails for a SELECT without rows, too.
func (p *postgresPair) exec(n *postgresNode, statement string) error {
	conn, err := pgx.Connect(p.t.Context(), postgresURL(n.port))
	if err != nil {
		return err
	}
	defer conn.Close(p.t.Context())

	tag, err := conn.Exec(p.t.Context(), statement)
	if tag.Select() && tag.RowsAffected() == 0 {
		return pgx.ErrNoRows
	}
	return err
}

func (p *postgresPair) await(n *postgresNode, query string) {
	eventually(p.t, query, func() error { return p.exec(n, query) })
}

func (p *postgresPair) set(setting string) {
	testkit.Must(p.t, p.exec(p.primary, "ALTER SYSTEM SET "+setting))
	p.primary.Cmd.Process.Signal(syscall.SIGHUP)
}

// newStandby replaces the node that is not the primary.
func (p *postgresPair) newStandby() {
	p.standby.crash()
	testkit.Must(p.t, os.RemoveAll(p.standby.dir))
	p.run("pg_basebackup", "-d", postgresURL(p.primary.port), "-D", p.standby.dir, "-R", "-c", "fast", "--no-sync")
	p.launch(p.standby)

	p.set("synchronous_standby_names = '*'")
	p.await(p.primary, "SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync' AND state = 'streaming'")
}

// promote leaves the former primary, and all connections to it, as they are.
func (p *postgresPair) promote() {
	p.run("pg_ctl", "-D", p.standby.dir, "promote")
	p.primary, p.standby = p.standby, p.primary
	p.configurePooler()
	p.pooler.Signal(syscall.SIGHUP)
}

func (p *postgresPair) configurePooler() (file string) {
	file = filepath.Join(p.root, "pgbouncer.ini")
	testkit.Must(p.t, os.WriteFile(file, fmt.Appendf(nil, `[databases]
postgres = host=127.0.0.1 port=%s user=shop
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %s
unix_socket_dir =
auth_type = any
pool_mode = transaction
ignore_startup_parameters = extra_float_digits
server_connect_timeout = 2
server_login_retry = 1
default_pool_size = 50
idle_transaction_timeout = 65
`, p.primary.port, p.pooler.port), 0o644))

	return file
}

// signalAll reaches the children of the server, too, which have process groups of their own.
func (n *postgresNode) signalAll(s syscall.Signal) {
	n.freeze() // so that it starts no more
	stats, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range stats {
		text, _ := os.ReadFile(file)
		_, rest, _ := strings.Cut(string(text), "(postgres) ")
		if fields := strings.Fields(rest); len(fields) > 1 && fields[1] == strconv.Itoa(n.Cmd.Process.Pid) {
			if pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file))); err == nil {
				syscall.Kill(pid, s)
			}
		}
	}
	n.Signal(s)
}

func (n *postgresNode) crash() {
	if n.member != nil && n.Alive() {
		n.signalAll(syscall.SIGKILL)
		<-n.Ended()
	}
}
