package blackbox

import (
	"net"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// proxy can freeze its connections: they stay open at both ends, and nothing passes. New ones work, as after a
// promotion.
type proxy struct {
	address string
	epoch   atomic.Int64
	deaf    atomic.Bool // new connections are frozen, too
}

func (p *proxy) freeze() { p.epoch.Add(1) }

func newProxy(t *testing.T, server string) *proxy {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	t.Cleanup(func() { listener.Close() })

	p := &proxy{address: listener.Addr().String()}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			backend, err := net.Dial("tcp", server)
			if err != nil {
				client.Close()
				continue
			}
			go p.forward(t, client, backend, p.epoch.Load())
			go p.forward(t, backend, client, p.epoch.Load())
		}
	}()
	return p
}

func (p *proxy) forward(t *testing.T, from, to net.Conn, epoch int64) {
	defer from.Close()
	defer to.Close()

	for buf := make([]byte, 64<<10); ; {
		n, err := from.Read(buf)
		if p.deaf.Load() || p.epoch.Load() != epoch {
			<-t.Context().Done()
			return
		}
		if _, failed := to.Write(buf[:n]); err != nil || failed != nil {
			return
		}
	}
}
