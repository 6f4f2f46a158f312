package crashes

import (
	"bytes"
	"net"
	"net/url"
	"regexp"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// What the drivers send, in lower case: the handler's statement, and a COMMIT with no other statement but its check.
var (
	effect = []byte("insert into effects")
	commit = regexp.MustCompile(`(\x00\x00\x00\x0b|sekali_end; )commit\x00`)
)

// holder forwards the traffic of a PostgreSQL server until a client sends COMMIT after the handler's
// statement. From then on nothing passes on that connection, in either direction, and neither side
// notices: as when the network is gone.
type holder struct {
	// deliver lets the COMMIT itself through. Its answer is held.
	deliver bool
	// outlive keeps the server's side open after the client has died, until release: the server
	// believes that the client is still there.
	outlive bool

	listener net.Listener
	server   string
	held     chan struct{} // closed when a COMMIT is held
	released chan struct{}
	once     sync.Once
	release  func()
	running  sync.WaitGroup

	mu    sync.Mutex
	conns []net.Conn
}

// hold starts a holder before the server of the database's URL, and returns the URL through it.
func hold(t *testing.T, database string, h *holder) (through string) {
	t.Helper()
	u, err := url.Parse(database)
	testkit.Must(t, err)
	h.server = u.Host
	h.held, h.released = make(chan struct{}), make(chan struct{})
	h.release = sync.OnceFunc(func() { close(h.released) })
	h.listener, err = net.Listen("tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	h.running.Go(h.accept)
	t.Cleanup(func() {
		h.release()
		_ = h.listener.Close()
		h.mu.Lock()
		for _, c := range h.conns {
			_ = c.Close()
		}
		h.mu.Unlock()
		h.running.Wait()
	})
	u.Host = h.listener.Addr().String()
	return u.String()
}

func (h *holder) accept() {
	for {
		client, err := h.listener.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", h.server)
		if err != nil {
			_ = client.Close()
			continue
		}
		h.mu.Lock()
		h.conns = append(h.conns, client, server)
		h.mu.Unlock()
		p := &pipe{holder: h, client: client, server: server, silent: make(chan struct{})}
		h.running.Go(p.requests)
		h.running.Go(p.answers)
	}
}

// pipe is one connection.
type pipe struct {
	holder         *holder
	client, server net.Conn
	silent         chan struct{} // closed when nothing passes anymore
}

func (p *pipe) requests() {
	h := p.holder
	defer p.server.Close()
	buf := make([]byte, 64<<10)
	worked := false
	for {
		n, err := p.client.Read(buf)
		if err != nil {
			break
		}
		select {
		case <-p.silent:
			continue
		default:
		}
		sent := bytes.ToLower(buf[:n])
		worked = worked || bytes.Contains(sent, effect)
		if worked && commit.Match(sent) {
			close(p.silent)
			if !h.deliver {
				h.once.Do(func() { close(h.held) })
				continue
			}
		}
		if _, err := p.server.Write(buf[:n]); err != nil {
			break
		}
	}
	select {
	case <-p.silent:
		if h.outlive {
			<-h.released
		}
	default:
	}
}

func (p *pipe) answers() {
	defer p.client.Close()
	buf := make([]byte, 64<<10)
	for {
		n, err := p.server.Read(buf)
		if err != nil {
			return
		}
		select {
		case <-p.silent: // the answer to COMMIT, if it was delivered
			p.holder.once.Do(func() { close(p.holder.held) })
			continue
		default:
		}
		if _, err := p.client.Write(buf[:n]); err != nil {
			return
		}
	}
}
