package testkit

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"net/url"
	"strings"
	"sync"
	"testing"
)

// BrokerWithAlarm returns the URL of an empty virtual host, and a func that raises or clears its memory alarm. With the
// tag "long" it is a private RabbitMQ. Otherwise, a proxy before the shared one blocks publishers as RabbitMQ does.
func BrokerWithAlarm(t testing.TB) (broker string, alarm func(raised bool)) {
	t.Helper()
	if isLong {
		server := Start(t, rabbitMQ)
		return server.URL(), func(raised bool) {
			server.Ctl("set_vm_memory_high_watermark", map[bool]string{true: "0.0000001", false: "0.6"}[raised])
			Until(t, "the alarm has changed", func() bool {
				return strings.Contains(server.Ctl("-q", "eval", "rabbit_alarm:get_alarms()."), "memory") == raised
			})
		}
	}

	u, err := url.Parse(NewVirtualHost(t))
	Must(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	Must(t, err)

	p := &alarmProxy{server: u.Host, cleared: make(chan struct{})}
	close(p.cleared)
	t.Cleanup(func() { listener.Close(); p.set(false) })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go p.serve(client)
		}
	}()

	u.Host = listener.Addr().String()
	return u.String(), p.set
}

type alarmProxy struct {
	server string

	mu      sync.Mutex
	raised  bool
	cleared chan struct{}
}

func (p *alarmProxy) set(raised bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	switch {
	case raised && !p.raised:
		p.cleared = make(chan struct{})
	case !raised && p.raised:
		close(p.cleared)
	}
	p.raised = raised
}

// serve stops reading from a client at its first publish under the alarm, and tells it so.
func (p *alarmProxy) serve(client net.Conn) {
	const (
		publish   = "\x00\x3c\x00\x28"
		blocked   = "\x01\x00\x00\x00\x00\x00\x12\x00\x0a\x00\x3c\x0dlow on memory\xce"
		unblocked = "\x01\x00\x00\x00\x00\x00\x04\x00\x0a\x00\x3d\xce"
	)
	defer client.Close()
	server, err := net.Dial("tcp", p.server)
	if err != nil {
		return
	}
	defer server.Close()

	if _, err := io.CopyN(server, client, 8); err != nil { // the protocol header
		return
	}
	go func() { copyFrames(client, server, func([]byte) bool { return true }); client.Close() }()

	copyFrames(server, client, func(frame []byte) bool {
		p.mu.Lock()
		raised, cleared := p.raised, p.cleared
		p.mu.Unlock()

		if raised && frame[0] == 1 && bytes.HasPrefix(frame[7:], []byte(publish)) {
			io.WriteString(client, blocked)
			<-cleared
			io.WriteString(client, unblocked)
		}
		return true
	})
}

// copyFrames writes each AMQP frame in one call, so that others can write between two of them. It leaves out
// those for which pass returns false.
func copyFrames(to io.Writer, from io.Reader, pass func(frame []byte) bool) {
	for r := bufio.NewReader(from); ; {
		header, err := r.Peek(7)
		if err != nil {
			return
		}

		frame := make([]byte, 8+binary.BigEndian.Uint32(header[3:]))
		if _, err := io.ReadFull(r, frame); err != nil {
			return
		}

		if !pass(frame) {
			continue
		}
		if _, err := to.Write(frame); err != nil {
			return
		}
	}
}
