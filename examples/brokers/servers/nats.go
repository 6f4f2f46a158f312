//go:build long

package servers

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// NATS is a real NATS server with JetStream. Its methods are for one goroutine at a time.
type NATS struct {
	folder string
	port   int
	server *server.Server
}

// StartNATS starts a server on a free port, with its data in folder.
func StartNATS(folder string) (*NATS, error) {
	n := &NATS{folder: folder, port: server.RANDOM_PORT}
	return n, n.Start()
}

// Address returns the URL. It stays the same over restarts.
func (n *NATS) Address() string { return fmt.Sprintf("nats://127.0.0.1:%d", n.port) }

// Start starts a stopped server on the same port and data.
func (n *NATS) Start() error {
	s, err := server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: n.port, NoSigs: true, NoLog: true, JetStream: true, StoreDir: n.folder,
		SyncAlways: true, // by default, a confirmed message may be only in memory for two minutes
	})
	if err != nil {
		return fmt.Errorf("start NATS: %w", err)
	}

	s.Start()
	ready := s.ReadyForConnections(30 * time.Second)
	address, listens := s.Addr().(*net.TCPAddr)
	if !ready || !listens {
		s.Shutdown()
		return errors.New("start NATS: the server takes no connections")
	}
	n.server, n.port = s, address.Port

	return nil
}

// Stop shuts the server down, if it runs. The data stays.
func (n *NATS) Stop() {
	if n.server != nil {
		n.server.Shutdown()
		n.server.WaitForShutdown()
		n.server = nil
	}
}
