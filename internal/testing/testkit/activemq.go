package testkit

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"os"
	"testing"
)

const (
	openWireVariable    = "SEKALI_ACTIVEMQ_OPENWIRE_URL"
	openWire6Variable   = "SEKALI_ACTIVEMQ6_OPENWIRE_URL"
	activeMQTLSVariable = "SEKALI_ACTIVEMQ_TLS_URL"
	activeMQCAVariable  = "SEKALI_ACTIVEMQ_CA"
)

// ActiveMQURL returns the URL of the shared ActiveMQ, stomp://user:password@host:port, or skips the test, as it does under -short.
// All tests share its queues and topics, so a test takes their names from [Name]. Some prefixes have a meaning:
//
//   - "forbidden.": the user may not create, read or write the queue or topic.
//   - "individual.": the broker's dead letters of the queue go to "DLQ." and its name, not to ActiveMQ.DLQ.
//   - "VirtualTopic.individual.": the same for the queues of the topic.
//   - "small.": the queue has 300 kB of memory, and its messages go to disk.
//   - "full.": the queue is full after one message, and a further send fails.
func ActiveMQURL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, activeMQ, variables[activeMQ])
}

// ActiveMQOpenWireURL returns the shared ActiveMQ's URL for JMS clients, tcp://user:password@host:port, or skips the test.
func ActiveMQOpenWireURL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, activeMQ, openWireVariable)
}

// ActiveMQTLSURL returns the shared ActiveMQ's URL for STOMP over TLS, or skips the test.
func ActiveMQTLSURL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, activeMQ, activeMQTLSVariable)
}

// ActiveMQCA returns the path of the PEM file with the shared ActiveMQ's self-signed certificate, or skips the test.
func ActiveMQCA(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, activeMQ, activeMQCAVariable)
}

// ActiveMQTLS returns a configuration that trusts only the certificate of [ActiveMQCA], or skips the test.
func ActiveMQTLS(t testing.TB) *tls.Config {
	t.Helper()
	return trusting(t, ActiveMQCA(t))
}

// trusting returns a configuration that trusts only the certificate in a PEM file.
func trusting(t testing.TB, file string) *tls.Config {
	t.Helper()
	pem, err := os.ReadFile(file)
	if err != nil {
		t.Fatalf("read the broker's certificate: %v", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		t.Fatalf("%s holds no certificate", file)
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
func (s *Server) OpenWireURL() string {
	return cmp.Or(s.env[openWireVariable], s.env[openWire6Variable])
}

// ActiveMQ6URL is [ActiveMQURL] for ActiveMQ 6, whose frames have at most 10 MiB.
func ActiveMQ6URL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, activeMQ6, variables[activeMQ6])
}

// ActiveMQ6OpenWireURL is [ActiveMQOpenWireURL] for ActiveMQ 6.
func ActiveMQ6OpenWireURL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, activeMQ6, openWire6Variable)
}
