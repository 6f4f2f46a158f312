package main

import (
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var (
	serverAddress   = regexp.MustCompile(`@(?:tcp\()?([\w.]+:\d+)`)
	writeStatement  = regexp.MustCompile(`INSERT INTO|DELETE FROM|UPDATE \S+ SET|CREATE TABLE`)
	commitStatement = regexp.MustCompile(`(?i)[\x00-\x1f]commit\x00?$`)
)

// commitCutter is a TCP proxy for PostgreSQL and MariaDB. While it is armed, it lets one transaction that has written
// commit, and then cuts its connection instead of passing on the answer. Transactions that only read pass.
type commitCutter struct {
	dsn   string
	armed atomic.Bool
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

func (p *commitCutter) serve(client net.Conn, address string) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}

	var wrote bool
	var cut atomic.Bool
	var both sync.WaitGroup
	both.Go(func() { forwardWhile(server, client, func([]byte) bool { return !cut.Load() }) })
	forwardWhile(client, server, func(request []byte) bool {
		wrote = wrote || writeStatement.Match(request)
		if commitStatement.Match(request) {
			cut.Store(wrote && p.armed.CompareAndSwap(true, false))
			wrote = false
		}
		return true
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

func TestAChangeWithoutAnAnswerMayHaveBeenMade(t *testing.T) {
	t.Parallel()
	for _, p := range places[1:] {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, p)
			s.register("stock")
			s.process("stock", "done")
			s.collects("stock", "order-1")
			s.collects("stock", "order-2")
			s.storeWaiting("4711")
			s.setTimer("second", message.NewMessage("second", nil))

			proxy := newCommitCutter(t, s.dsn)
			cutOff := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + proxy.dsn, "SEKALI_WHO=ada"}}
			broker := testkit.NewVirtualHost(t)
			_, err := testkit.Channel(t, broker).QueueDeclare("stock", true, false, false, false, nil)
			testkit.Must(t, err)

			// made names the one row that shows the change. It is empty if the first transaction only prepares the change.
			for _, change := range []struct{ line, next, made string }{
				{"timers cancel 1", "sekali timers list", "sekali_outbox_later"},
				{"outbox move orders.expired late", "sekali timers list", "sekali_outbox_later WHERE topic = 'late'"},
				{"retries run 1", "sekali retries list", "sekali_actions WHERE action = 'retry run'"},
				{"dlq redrive 2 --accept-unknown --amqp " + broker, "sekali dlq runs", ""},
				{"dlq park 1", "sekali dlq list", "sekali_dead_letters WHERE state = 'parked'"},
				{"dlq edit 2 --set-header a=b", "sekali dlq show", "sekali_letter_originals"},
				{"erase order-2", "the same command again", "sekali_dead_letters"},
				{"inbox forget stock done", "sekali actions", "sekali_actions WHERE message_key = 'done'"},
				{"inbox retry-now billing", "sekali retries list", ""},
				{"inbox mode stock observe", "sekali actions", "sekali_actions WHERE action = 'mode'"},
				{"inbox purge stock --keep 30d", "the same command again", ""},
				{"environment staging", "sekali environment", ""},
				{"migrate calls --apply", "the same command again", ""},
				{"pause stock", "sekali actions", "sekali_actions WHERE action = 'pause'"},
				{"inbox accept-queue stock v2", "sekali actions", ""},
				{"inbox rename stock store --stopped", "sekali actions", ""},
			} {
				proxy.armed.Store(true)
				cutOff.call(strings.Fields(change.line+" --why x --yes")...).
					wants(exitFailed, "may have been made", change.next).lacks("right port", "nothing was")
				if change.made != "" {
					s.wantRows(change.made, 1)
				}
			}

			v, link := cutOff.console()
			v.open(strings.TrimPrefix(link, v.base))
			for _, form := range []string{"timer-cancel id=2", "set id=1&do=discard", "consumer inbox=stock&consumer=stock&do=resume"} {
				proxy.armed.Store(true)
				v.sees(form+"&why=x", http.StatusConflict, "The change may have been made", "load that page again", "!nothing was changed")
			}
			s.wantRows("sekali_outbox_later", 0)
			s.wantRows("sekali_dead_letters WHERE state = 'discarded'", 1)
			if s.paused("stock") {
				t.Error("the consumer was not resumed")
			}
		})
	}
}
