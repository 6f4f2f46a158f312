package testkit

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"testing"
)

const (
	openWireVariable    = "SEKALI_ACTIVEMQ_OPENWIRE_URL"
	activeMQTLSVariable = "SEKALI_ACTIVEMQ_TLS_URL"
	activeMQCAVariable  = "SEKALI_ACTIVEMQ_CA"
)

// ActiveMQURL returns the URL of the shared ActiveMQ, stomp://user:password@host:port, or skips the test. All tests share
// its queues and topics, so a test takes their names from [Name]. Some prefixes have a meaning:
//
//   - "forbidden.": the user may not create, read or write the queue or topic.
//   - "individual.": the broker's dead letters of the queue go to "DLQ." and its name, not to ActiveMQ.DLQ.
//   - "VirtualTopic.individual.": the same for the queues of the topic.
//   - "small.": the queue has 300 kB of memory, and its messages go to disk.
//   - "full.": the queue is full after one message, and a further send fails.
func ActiveMQURL(t testing.TB) string {
	t.Helper()
	return need(t, variables[activeMQ])
}

// ActiveMQOpenWireURL returns the shared ActiveMQ's URL for JMS clients, tcp://user:password@host:port, or skips the test.
func ActiveMQOpenWireURL(t testing.TB) string {
	t.Helper()
	return need(t, openWireVariable)
}

// ActiveMQTLSURL returns the shared ActiveMQ's URL for STOMP over TLS, or skips the test.
func ActiveMQTLSURL(t testing.TB) string {
	t.Helper()
	return need(t, activeMQTLSVariable)
}

// ActiveMQCA returns the path of the PEM file with the shared ActiveMQ's self-signed certificate, or skips the test.
func ActiveMQCA(t testing.TB) string {
	t.Helper()
	return need(t, activeMQCAVariable)
}

// ActiveMQTLS returns a configuration that trusts only the certificate of [ActiveMQCA], or skips the test.
func ActiveMQTLS(t testing.TB) *tls.Config {
	t.Helper()
	pem, err := os.ReadFile(ActiveMQCA(t))
	if err != nil {
		t.Fatalf("read the certificate of ActiveMQ: %v", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		t.Fatalf("%s holds no certificate", ActiveMQCA(t))
	}
	return &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
}

// StartStockActiveMQ is [Start] for an ActiveMQ as Debian ships it: without the statistics plug-in, so that it cannot
// count messages, and without XStream, so that it cannot give a MapMessage to a STOMP client.
func StartStockActiveMQ(t testing.TB) *Server {
	t.Helper()
	return start(t, activeMQ, "stock"+token())
}

// OpenWireURL returns an ActiveMQ's URL for JMS clients, with the credentials in it.
func (s *Server) OpenWireURL() string { return s.env[openWireVariable] }
