package testkit

import (
	"crypto/tls"
	"testing"
)

// KafkaURL returns the URL of the shared Kafka, kafka://host:port, or skips the test, as it does under -short. The
// port needs no login, and grants every right. All tests share the broker, so a test takes the names of its topics and
// groups from [Name]. Package kafkakit creates topics and users.
func KafkaURL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, kafka, variables[kafka])
}

// KafkaSASLURL returns the shared Kafka's URL with a superuser's login, or skips the test. The port takes PLAIN,
// SCRAM-SHA-256 and SCRAM-SHA-512, without TLS.
func KafkaSASLURL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, kafka, "SEKALI_KAFKA_SASL_URL")
}

// KafkaTLSURL is [KafkaSASLURL] over TLS.
func KafkaTLSURL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, kafka, "SEKALI_KAFKA_TLS_URL")
}

// KafkaCA returns the path of the PEM file with the shared Kafka's self-signed certificate, or skips the test.
func KafkaCA(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, kafka, "SEKALI_KAFKA_CA")
}

// KafkaTLS returns a configuration that trusts only the certificate of [KafkaCA], or skips the test.
func KafkaTLS(t testing.TB) *tls.Config {
	t.Helper()
	return trusting(t, KafkaCA(t))
}
