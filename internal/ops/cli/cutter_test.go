package cli

import (
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var (
	serverAddress   = regexp.MustCompile(`@(?:tcp\()?([\w.]+:\d+)`)
	writeStatement  = regexp.MustCompile(`INSERT INTO|DELETE FROM|UPDATE \S+ SET|CREATE TABLE`)
	commitStatement = regexp.MustCompile(`(?i)[\x00-\x1f]commit\x00?$`)
	// writeTag is PostgreSQL's answer to a write, which also shows one whose statement was prepared earlier.
	writeTag = regexp.MustCompile(`C\x00\x00\x00[\x00-\x1f](INSERT 0|UPDATE|DELETE) [1-9]`)
)

// cut says where a commitCutter breaks a connection.
type cut struct {
	// commit counts the transactions that have written, from 1. With 0, nothing is cut.
	commit int
	// before keeps the COMMIT from the server. Otherwise the server commits, and its answer is lost.
	before bool
	// crash lets nothing pass afterwards on any connection, as if the client had been killed.
	crash bool
}

// commitCutter is a TCP proxy for PostgreSQL and MariaDB that breaks a connection at a commit. Transactions that only
// read pass.
type commitCutter struct {
	dsn string

	mu      sync.Mutex
	cut     cut
	commits int // of transactions that have written, since arm
}

func newCommitCutter(t *testing.T, dsn string) *commitCutter {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	t.Cleanup(func() { listener.Close() })

	server := serverAddress.FindStringSubmatch(dsn)[1]
	p := &commitCutter{dsn: strings.Replace(dsn, server, listener.Addr().String(), 1)}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go p.serve(client, server)
		}
	}()

	return p
}

func (p *commitCutter) arm(c cut) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cut = c
	p.commits = 0
}

// hasCut reports whether the commit of the cut has come.
func (p *commitCutter) hasCut() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.cut.commit > 0 && p.commits >= p.cut.commit
}

func (p *commitCutter) crashed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.cut.crash && p.commits >= p.cut.commit
}

// count notes a commit, and says what is passed on of it.
func (p *commitCutter) count() (request, answer bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.commits++
	if p.commits != p.cut.commit {
		return true, true
	}

	return !p.cut.before, false
}

func (p *commitCutter) serve(client net.Conn, address string) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}

	var wrote, loseAnswer atomic.Bool
	var both sync.WaitGroup
	both.Go(func() {
		forwardWhile(server, client, func(answer []byte) bool {
			if writeTag.Match(answer) {
				wrote.Store(true)
			}
			return !loseAnswer.Load()
		})
	})
	forwardWhile(client, server, func(request []byte) bool {
		if p.crashed() {
			return false
		}
		if writeStatement.Match(request) {
			wrote.Store(true)
		}
		if !commitStatement.Match(request) || !wrote.Swap(false) {
			return true
		}

		passRequest, passAnswer := p.count()
		loseAnswer.Store(!passAnswer)
		return passRequest
	})
	both.Wait()
}

// forwardWhile copies bytes as long as pass allows it, and then closes both connections.
func forwardWhile(from, to net.Conn, pass func([]byte) bool) {
	defer from.Close()
	defer to.Close()

	buffer := make([]byte, 1<<16)
	for {
		n, err := from.Read(buffer)
		if err != nil || !pass(buffer[:n]) {
			return
		}
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
	}
}
