package testkit

import (
	"crypto/tls"
	"encoding/pem"
	"io"
	"net"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"testing"
)

// BehindTLS returns an amqps:// URL that reaches a RabbitMQ through a proxy, and names the certificate that it must trust.
func BehindTLS(t testing.TB, broker string) string {
	t.Helper()
	u, err := url.Parse(broker)
	Must(t, err)
	target := u.Host

	certified := httptest.NewTLSServer(nil) // it has a certificate for 127.0.0.1
	certified.Close()
	trusted := filepath.Join(t.TempDir(), "ca.pem")
	Must(t, os.WriteFile(trusted, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certified.Certificate().Raw}), 0o600))

	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: certified.TLS.Certificates, MinVersion: tls.VersionTLS12})
	Must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go pipeTo(client, target)
		}
	}()

	u.Scheme = "amqps"
	u.Host = listener.Addr().String()
	u.RawQuery = url.Values{"cacertfile": {trusted}}.Encode()
	return u.String()
}

// pipeTo copies between a client and a server, until one of them closes its connection.
func pipeTo(client net.Conn, address string) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}

	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	_, _ = io.Copy(client, server)
}
