package testkit

import (
	"net"
	"testing"
)

// SilentAddress returns the address of a port that accepts connections and never answers, like a frozen server.
func SilentAddress(t testing.TB) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	Must(t, err)
	t.Cleanup(func() { _ = l.Close() })

	return l.Addr().String()
}

// ClosedAddress returns the address of a port on which nothing listens.
func ClosedAddress(t testing.TB) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return l.Addr().String()
}
