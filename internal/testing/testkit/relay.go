package testkit

import (
	"context"
	"io"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// SlowLink returns a URL through which each connection carries at most bytesPerSecond in each direction.
func SlowLink(t testing.TB, address string, bytesPerSecond int) string {
	t.Helper()
	carry := func(from, to net.Conn) {
		for buffer := make([]byte, 1+bytesPerSecond/100); ; {
			n, err := from.Read(buffer)
			if _, failed := to.Write(buffer[:n]); err != nil || failed != nil {
				return
			}
			time.Sleep(time.Duration(n) * time.Second / time.Duration(bytesPerSecond))
		}
	}
	slow, _ := relay(t, address, carry, func(client, server net.Conn) { carry(server, client) })

	return slow
}

// StallingLink returns a URL that leads to the server. After stall, the server gets nothing more from its clients.
func StallingLink(t testing.TB, address string) (through string, stall func()) {
	t.Helper()
	var stalled atomic.Bool
	up := func(client, server net.Conn) {
		buffer := make([]byte, 4096)
		for n, err := client.Read(buffer); err == nil; n, err = client.Read(buffer) {
			if !stalled.Load() {
				_, _ = server.Write(buffer[:n]) // the other direction sees a broken connection
			}
		}
	}
	through, _ = relay(t, address, up, func(client, server net.Conn) { _, _ = io.Copy(client, server) })

	return through, func() { stalled.Store(true) }
}

// VanishingLink returns a URL that leads to the server. After vanish, nothing passes in either direction, not even the end
// of a connection, as when a network drops all packets.
func VanishingLink(t testing.TB, address string) (through string, vanish func()) {
	t.Helper()
	var vanished atomic.Bool
	carry := func(from, to net.Conn) {
		buffer := make([]byte, 32<<10)
		for {
			n, err := from.Read(buffer)
			if vanished.Load() {
				<-t.Context().Done()
				return
			}
			if _, failed := to.Write(buffer[:n]); err != nil || failed != nil {
				return
			}
		}
	}
	through, _ = relay(t, address, carry, func(client, server net.Conn) { carry(server, client) })

	return through, func() { vanished.Store(true) }
}

// relay returns a URL that leads to the server at address, until cut or the end of the test. A connection ends when
// the function of either direction returns.
func relay(t testing.TB, address string, up, down func(client, server net.Conn)) (through string, cut func()) {
	t.Helper()
	u, err := url.Parse(address)
	Must(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	Must(t, err)

	var running sync.WaitGroup
	cut = func() { cancel(); _ = listener.Close(); running.Wait() }
	t.Cleanup(cut)

	upstream := u.Host
	u.Host = listener.Addr().String()
	running.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			server, err := new(net.Dialer).DialContext(ctx, "tcp", upstream)
			if err != nil {
				_ = client.Close()
				continue
			}
			end := func() { _, _ = client.Close(), server.Close() }
			context.AfterFunc(ctx, end)
			running.Go(func() { defer end(); up(client, server) })
			running.Go(func() { defer end(); down(client, server) })
		}
	})

	return u.String(), cut
}
