package main

import (
	"bytes"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"testing"
	"time"
)

func TestLinkDeliversEverythingLate(t *testing.T) {
	needsLinux(t)
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()

	sent := make([]byte, 16<<20) // more than the sockets buffer
	rand.NewChaCha8([32]byte{}).Read(sent)
	go func() {
		if conn, err := server.Accept(); err == nil {
			io.CopyN(conn, conn, int64(len(sent)))
			conn.Close()
		}
	}()

	var run tool
	l := newLink(&run, "@"+server.Addr().String(), time.Millisecond, 0)
	defer l.process.Process.Kill()
	conn, err := net.Dial("tcp", l.url[1:])
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	conn.Write(sent)
	if got, err := io.ReadAll(conn); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("%d of %d bytes came back, or other ones: %v", len(got), len(sent), err)
	}
	if added := l.added(&run); added < 1990 {
		t.Errorf("added %.0f µs, want at least 2000", added)
	}
}

func TestWrongLatencyIsAFault(t *testing.T) {
	var r report
	r.add("short"+addedLatency, 350, "µs")
	r.add("right"+addedLatency, 550, "µs")
	r.add("long"+addedLatency, 1900, "µs")
	r.add("rate", 3000, "messages/s")

	r.checkLatency(500*time.Microsecond, 0.2)
	if len(r.Faults) != 2 || !strings.HasPrefix(r.Faults[0], "short") || !strings.HasPrefix(r.Faults[1], "long") {
		t.Errorf("faults: %q", r.Faults)
	}
}

func TestLinkCountsEachAnswerOnce(t *testing.T) {
	needsLinux(t)
	const requests = 3
	const answerSize = 1 << 20 // many packets

	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	go func() {
		conn, err := server.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		for range requests {
			conn.Read(make([]byte, 1))
			conn.Write(make([]byte, answerSize))
		}
	}()

	var run tool
	l := newLink(&run, "@"+server.Addr().String(), 0, 0)
	defer l.process.Process.Kill()
	conn, err := net.Dial("tcp", l.url[1:])
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	for range requests {
		conn.Write([]byte{0})
		if _, err := io.CopyN(io.Discard, conn, answerSize); err != nil {
			t.Fatal(err)
		}
	}
	if trips := l.take(&run).RoundTrips; trips != requests {
		t.Errorf("counted %d round trips, want %d", trips, requests)
	}
}
