package kafkakit

import (
	"errors"
	"net/url"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAUserHasOnlyItsRights(t *testing.T) {
	topic := Topic(t, Client(t, testkit.KafkaURL(t)), 1)
	user := NewUser(t, "write topic "+topic)
	broker, err := url.Parse(user.TLSURL())
	testkit.Must(t, err)
	client := Client(t, "kafka://"+broker.Host, kgo.DialTLSConfig(testkit.KafkaTLS(t)),
		kgo.SASL(scram.Auth{User: user.name, Pass: user.password}.AsSha512Mechanism()))
	write := func() error { return client.ProduceSync(t.Context(), &kgo.Record{Topic: topic}).FirstErr() }

	testkit.Must(t, write())
	user.Revoke("write topic " + topic)
	if err := write(); !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("a write without the right returned %v", err)
	}
}
