package faults

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// proxy stands between a pool that is not database/sql's and a PostgreSQL server. So it works with pgx
// without linking it.
type proxy struct {
	wire   *wire
	server string
	listen net.Listener
	group  sync.WaitGroup
	mu     sync.Mutex
	conns  []net.Conn
}

// through returns the URL of a proxy to the server of dsn. The proxy ends with the test.
func through(t testing.TB, w *wire, dsn string) (string, error) {
	u, err := url.Parse(dsn)
	if err != nil || u.Host == "" {
		return "", errors.New("this pool needs a URL like postgres://user:password@host:port/database")
	}
	p := &proxy{wire: w, server: u.Host}
	if u.Port() == "" {
		p.server = net.JoinHostPort(u.Hostname(), "5432")
	}
	if p.listen, err = net.Listen("tcp", "127.0.0.1:0"); err != nil { //nolint:noctx // the test closes it
		return "", err
	}
	p.group.Go(p.accept)
	t.Cleanup(func() {
		_ = p.listen.Close()
		p.mu.Lock()
		for _, c := range p.conns {
			_ = c.Close()
		}
		p.mu.Unlock()
		p.group.Wait()
	})
	u.Host = p.listen.Addr().String()
	q := u.Query()
	q.Set("sslmode", "disable") // the proxy must read the statements
	u.RawQuery = q.Encode()
	return u.String(), nil
}

func (p *proxy) accept() {
	for {
		client, err := p.listen.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", p.server) //nolint:noctx // the test closes it
		if err != nil {
			_ = client.Close()
			continue
		}
		p.mu.Lock()
		p.conns = append(p.conns, client, server)
		p.mu.Unlock()
		c := &proxied{wire: p.wire, client: client, server: server, prepared: make(map[string]string)}
		p.group.Go(func() { c.until(c.requests) })
		p.group.Go(func() { c.until(c.answers) })
	}
}

// proxied is one connection.
type proxied struct {
	wire           *wire
	client, server net.Conn
	link           link
	prepared       map[string]string
	mute           atomic.Bool // the next answer is lost
}

// until closes both sides when one direction has ended.
func (c *proxied) until(copying func() error) {
	_ = copying()
	_, _ = c.client.Close(), c.server.Close()
}

// packet reads one message of the protocol. The first message of a client has no type.
func packet(from io.Reader, typed bool) (kind byte, all []byte, err error) {
	var b bytes.Buffer
	head := int64(4) // bytes of the length, which counts itself
	if typed {
		head++
	}
	if _, err := io.CopyN(&b, from, head); err != nil {
		return 0, nil, err
	}
	if typed {
		kind = b.Bytes()[0]
	}
	_, err = io.CopyN(&b, from, int64(binary.BigEndian.Uint32(b.Bytes()[head-4:]))-4)
	return kind, b.Bytes(), err
}

// ping is what pgx sends on a connection that was idle. It tries another one if that fails.
const ping = "-- ping"

// requests copies what the client sends. A request ends with a Query or a Sync.
func (c *proxied) requests() error {
	_, waiting, err := packet(c.client, false)
	if err != nil {
		return err
	}
	if _, err := c.server.Write(waiting); err != nil {
		return err
	}
	waiting = nil
	var statements []string
	for {
		kind, all, err := packet(c.client, true)
		if err != nil {
			return err
		}
		waiting = append(waiting, all...)
		switch fields := bytes.SplitN(all[5:], []byte{0}, 3); kind {
		case 'Q':
			statements = append(statements, string(fields[0]))
		case 'P': // Parse: name, text
			c.prepared[string(fields[0])] = string(fields[1])
			continue
		case 'B': // Bind: portal, name
			statements = append(statements, c.prepared[string(fields[1])])
			continue
		case 'D', 'E', 'C':
			continue
		}
		if statement := strings.Join(statements, "; "); statement != "" && statement != ping {
			switch _, fate := c.wire.send(&c.link, statement, c.sender(statement)); fate {
			case loseRequest:
				return errCut
			case loseAnswer:
				c.mute.Store(true)
			case pass, refuse:
			}
		}
		if _, err := c.server.Write(waiting); err != nil {
			return err
		}
		waiting, statements = nil, nil
	}
}

// sender returns the line that sent a statement. Only the inbox can claim a message and end its
// transaction; a goroutine of the handler may wait for another statement at that time.
func (c *proxied) sender(statement string) site {
	if strings.Contains(statement, "processed_messages") || c.link.claimed && (strings.EqualFold(statement, commit) || strings.EqualFold(statement, rollback)) {
		return site{}
	}
	names := func(table string) bool { return strings.Contains(statement, table) }
	if slices.ContainsFunc(heartbeats, names) || names("sekali_consumers") || names(heldMessages) { // on a timer
		return site{}
	}
	return c.wire.sender()
}

// answers copies what the server sends.
func (c *proxied) answers() error {
	for {
		kind, all, err := packet(c.server, true)
		switch {
		case err != nil:
			return err
		case c.mute.Load() && kind == 'Z': // the server is done
			return errCut
		case c.mute.Load():
			continue
		}
		if _, err := c.client.Write(all); err != nil {
			return err
		}
	}
}

// Pool is [Place.SQL] for a pool that is not database/sql's. connect is the func of its package.
func Pool[DB any](p *Place, connect func(ctx context.Context, url string) (DB, error)) (DB, error) {
	var none DB
	dsn, err := through(p.owner, p.wire, p.database.dsn)
	if err != nil {
		return none, err
	}
	db, err := connect(p.owner.Context(), dsn)
	if err != nil {
		return none, fmt.Errorf("connect: %w", err)
	}
	if c, ok := any(db).(poolCloser); ok {
		p.owner.Cleanup(c.Close)
	}
	return db, nil
}

// poolCloser is a pool whose Close returns no error, such as that of pgx.
type poolCloser interface{ Close() }
