package inboxtest

import (
	"errors"
	"io"
	"net"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
)

// Proxy stands between clients and a database server that speak without TLS. It breaks connections at
// a chosen statement, and counts round trips.
type Proxy struct {
	target string
	listen net.Listener
	wg     sync.WaitGroup
	trips  atomic.Int64

	mu    sync.Mutex
	down  bool
	conns map[net.Conn]struct{}
	armed *cut
}

var _ Network = (*Proxy)(nil)

// cut waits for a statement.
type cut struct {
	statement *regexp.Regexp
	deliver   bool // the server gets it; only the answer is lost
}

// NewProxy listens on a free port of 127.0.0.1 until the end of the test, and forwards connections to
// the server's host:port.
func NewProxy(t testing.TB, server string) *Proxy {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatalf("listen for a proxy: %v", err)
	}
	p := &Proxy{target: server, listen: l, conns: make(map[net.Conn]struct{})}
	p.wg.Go(p.accept)
	t.Cleanup(func() {
		p.Down()
		_ = l.Close()
		p.wg.Wait()
	})
	return p
}

// Addr is the host:port on which the proxy listens.
func (p *Proxy) Addr() string { return p.listen.Addr().String() }

// CutAnswer implements Network.
func (p *Proxy) CutAnswer(statement string) { p.arm(statement, true) }

// CutRequest implements Network.
func (p *Proxy) CutRequest(statement string) { p.arm(statement, false) }

func (p *Proxy) arm(statement string, deliver bool) {
	text := regexp.QuoteMeta(statement)
	alone, later, prepared := `[\x00-\x1f]`+text+`[\x00;]*$`, `; `+text+`(\x00|;|$)`, `EXECUTE \w+ /\* `+text+` \*/$`
	c := &cut{regexp.MustCompile(`(?i)` + alone + `|` + later + `|` + prepared), deliver}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.armed = c
}

// Down implements Network.
func (p *Proxy) Down() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.down = true
	for c := range p.conns {
		_ = c.Close()
	}
}

// Up implements Network.
func (p *Proxy) Up() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.down = false
}

// Trips returns how many times a client has sent something and waited for the answer, over all
// connections so far.
func (p *Proxy) Trips() int { return int(p.trips.Load()) }

func (p *Proxy) accept() {
	for {
		c, err := p.listen.Accept()
		if err != nil {
			return
		}
		p.wg.Go(func() { p.serve(c) })
	}
}

// keep registers a connection. It returns false if the proxy is down.
func (p *Proxy) keep(c net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.down {
		_ = c.Close()
		return false
	}
	p.conns[c] = struct{}{}
	return true
}

func (p *Proxy) drop(c net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.conns, c)
	_ = c.Close()
}

func (p *Proxy) serve(client net.Conn) {
	if !p.keep(client) {
		return
	}
	defer p.drop(client)
	server, err := net.Dial("tcp", p.target)
	if err != nil {
		return
	}
	if !p.keep(server) {
		return
	}
	defer p.drop(server)

	var asked, mute atomic.Bool
	var wg sync.WaitGroup
	wg.Go(func() { // answers
		defer func() { _, _ = client.Close(), server.Close() }()
		_ = pump(server, func(b []byte) error {
			asked.Store(false)
			if mute.Load() {
				return errCut
			}
			_, err := client.Write(b)
			return err
		})
	})
	_ = pump(client, func(b []byte) error {
		if c := p.take(b); c != nil {
			if !c.deliver {
				return errCut
			}
			mute.Store(true)
		}
		if asked.CompareAndSwap(false, true) {
			p.trips.Add(1)
		}
		_, err := server.Write(b)
		return err
	})
	if !mute.Load() {
		_ = server.Close()
	}
	wg.Wait()
}

// errCut ends a connection at the chosen statement.
var errCut = errors.New("cut")

func pump(from io.Reader, to func([]byte) error) error {
	buf := make([]byte, 64<<10)
	for {
		n, err := from.Read(buf)
		if n > 0 {
			if err := to(buf[:n]); err != nil {
				return err
			}
		}
		if err != nil {
			return err
		}
	}
}

// take disarms the cut and returns it if b has its statement: alone in a message of the PostgreSQL or
// MySQL protocol, after another one in the same text, or as the comment of an EXECUTE.
func (p *Proxy) take(b []byte) *cut {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.armed
	if c == nil {
		return nil
	}
	if !c.statement.Match(b) {
		return nil
	}
	p.armed = nil
	return c
}
