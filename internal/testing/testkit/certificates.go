package testkit

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Authority issues certificates.
type Authority struct {
	Certificate *x509.Certificate
	// File has Certificate in PEM.
	File string

	key *ecdsa.PrivateKey
}

// NewAuthority returns an authority with a new key.
func NewAuthority(t testing.TB) *Authority {
	t.Helper()
	key := newKey(t)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "test authority"}, IsCA: true, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageCertSign,
	}
	a := &Authority{Certificate: template, File: filepath.Join(t.TempDir(), "ca.pem"), key: key}

	der := a.sign(t, template, key)
	writePEM(t, a.File, "CERTIFICATE", der)
	var err error
	a.Certificate, err = x509.ParseCertificate(der)
	Must(t, err)

	return a
}

// Pool trusts only this authority.
func (a *Authority) Pool() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AddCert(a.Certificate)

	return pool
}

// Issue returns a certificate for a server on this machine, or for a client.
func (a *Authority) Issue(t testing.TB, name string) tls.Certificate {
	t.Helper()
	key := newKey(t)
	der := a.sign(t, &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		DNSNames:    []string{"localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
	}, key)

	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// IssueFiles writes a new certificate to path.pem, and its key to path.key.
func (a *Authority) IssueFiles(t testing.TB, name, path string) {
	t.Helper()
	pair := a.Issue(t, name)
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	Must(t, err)

	writePEM(t, path+".pem", "CERTIFICATE", pair.Certificate[0])
	writePEM(t, path+".key", "PRIVATE KEY", key)
}

func (a *Authority) sign(t testing.TB, template *x509.Certificate, key *ecdsa.PrivateKey) []byte {
	template.NotBefore = time.Now().Add(-time.Hour)
	template.NotAfter = time.Now().Add(24 * time.Hour)
	der, err := x509.CreateCertificate(rand.Reader, template, a.Certificate, key.Public(), a.key)
	Must(t, err)

	return der
}

func newKey(t testing.TB) *ecdsa.PrivateKey {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	Must(t, err)

	return key
}

func writePEM(t testing.TB, file, kind string, der []byte) {
	Must(t, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
}

// StartWithCertificates is [Start] for a "rabbitmq", "activemq", "artemis" or "kafka" whose TLS port demands a client
// certificate of the authority. The name "sekali" in it is a login. It does not run in Docker.
//
// RabbitMQ's only port has TLS, with a certificate of the same authority. Kafka's SASL port has TLS and OAUTHBEARER, and
// takes unsigned tokens with the subject "sekali".
func StartWithCertificates(t testing.TB, service string, clients *Authority) *Server {
	t.Helper()
	folder := filepath.Dir(clients.File)
	clients.IssueFiles(t, "localhost", filepath.Join(folder, "server"))

	return start(t, service, "t"+token(), "SEKALI_SERVICES_VIA=local", "SEKALI_SERVICES_CERTIFICATES="+folder)
}

// Variable returns the server's own value of a variable that "scripts/services help" lists.
func (s *Server) Variable(name string) string { return s.env[name] }
