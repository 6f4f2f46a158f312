package kafka_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/kafka"
)

func TestConnectNamesTheFix(t *testing.T) {
	t.Parallel()
	parse := func(raw string) *url.URL {
		u, err := url.Parse(raw)
		testkit.Must(t, err)
		return u
	}
	plain, sasl, secure := parse(testkit.KafkaURL(t)).Host, parse(testkit.KafkaSASLURL(t)), parse(testkit.KafkaTLSURL(t))
	web := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(web.Close)

	for name, c := range map[string]struct {
		url, says string
		retry     bool
	}{
		"PLAIN":          {sasl.String() + "?sasl=plain", "<nil>", false},
		"SCRAM over TLS": {secure.String() + "?sasl=scram-sha-256&cacertfile=" + testkit.KafkaCA(t), "<nil>", false},
		"wrong password": {"kafka://sekali:wrong@" + sasl.Host + "?sasl=scram-sha-512", "login is refused", false},
		"no login":       {"kafka://" + sasl.Host, "sasl=scram-sha-512", false},
		"needless login": {"kafka://a:b@" + plain + "?sasl=plain", "remove the login", false},
		"no authority":   {secure.String() + "?sasl=plain", "cacertfile=FILE", false},
		"no TLS":         {"kafka://" + secure.Host, "kafka+ssl://", false},
		"needless TLS":   {"kafka+ssl://" + plain, "kafka:// if not", true},
		"web server":     {"kafka+ssl://" + web.Listener.Addr().String(), "port of a Kafka listener", false},
		"outage":         {"kafka://" + testkit.ClosedAddress(t), "refused", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			retry, err := producerAt(t, c.url, kafka.Config{}).Connect(t.Context())
			testkit.Says(t, fmt.Sprint(err), c.says)
			if retry != c.retry {
				t.Errorf("retry is %t after %v", retry, err)
			}
		})
	}
}

func TestAnIdleProducerNoticesAnOutage(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	cluster, address := fakeWith(t, "orders")
	b := producerAt(t, address, kafka.Config{})
	wantResult(t, b, "orders", keyedEvent("k", "1"), broker.Confirmed)

	cluster.Close()
	testkit.Until(t, "Ready reports the outage", func() bool { return b.Ready() != nil })
	wantResult(t, b, "orders", keyedEvent("k", "2"), broker.NotSent)
}

func TestConnectNamesAWrongAdvertisedListener(t *testing.T) {
	t.Parallel()
	cluster, address := fakeWith(t, "orders")
	closed := netip.MustParseAddrPort(testkit.ClosedAddress(t))
	cluster.ControlKey(kmsg.Metadata.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		answer := r.ResponseKind().(*kmsg.MetadataResponse)
		answer.Brokers = []kmsg.MetadataResponseBroker{{Host: closed.Addr().String(), Port: int32(closed.Port())}}
		return answer, nil, true
	})

	_, err := producerAt(t, address, kafka.Config{}).Connect(t.Context())
	testkit.Says(t, fmt.Sprint(err), "advertised.listeners")
}
