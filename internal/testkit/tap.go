package testkit

import (
	"bufio"
	"context"
	"encoding/binary"
	"io"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
)

// Tap is a proxy for RabbitMQ that reads the frames of its clients.
type Tap struct {
	// URL leads to the broker through the Tap.
	URL string
	// Acks counts basic.ack frames, and Prefetch is that of the last basic.qos.
	Acks, Prefetch atomic.Int64
	// Cut ends all connections for good, as a crash does.
	Cut func()
}

// NewTap listens until the end of the test.
func NewTap(t testing.TB, broker string) *Tap {
	t.Helper()
	u, err := url.Parse(broker)
	Must(t, err)
	ctx, cut := context.WithCancel(context.Background())
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	Must(t, err)

	server := u.Host
	u.Host = listener.Addr().String()
	var running sync.WaitGroup
	tap := &Tap{URL: u.String(), Cut: func() { cut(); _ = listener.Close(); running.Wait() }}
	t.Cleanup(tap.Cut)

	running.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			to, err := new(net.Dialer).DialContext(ctx, "tcp", server)
			if err != nil {
				_ = client.Close()
				continue
			}
			end := func() { _, _ = client.Close(), to.Close() }
			context.AfterFunc(ctx, end)
			running.Go(func() { defer end(); _, _ = io.Copy(client, to) })
			running.Go(func() { defer end(); tap.read(bufio.NewReader(io.TeeReader(client, to))) })
		}
	})
	return tap
}

func (tap *Tap) read(r *bufio.Reader) {
	const protocolHeader, methodFrame, qos, ack = 8, 1, 60<<16 | 10, 60<<16 | 80

	var head [7]byte
	for _, err := r.Discard(protocolHeader); err == nil; {
		if _, err = io.ReadFull(r, head[:]); err != nil {
			return
		}
		body := make([]byte, binary.BigEndian.Uint32(head[3:])+1)
		if _, err = io.ReadFull(r, body); err != nil || head[0] != methodFrame {
			continue
		}

		switch binary.BigEndian.Uint32(body) {
		case qos:
			tap.Prefetch.Store(int64(binary.BigEndian.Uint16(body[8:])))
		case ack:
			tap.Acks.Add(1)
		}
	}
}
