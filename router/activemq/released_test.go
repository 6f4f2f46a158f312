package activemq_test

import (
	"maps"
	"net/url"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

// Queues hold messages in the form that format 4 gave them.
func TestReleasedPackedHeadersAreRead(t *testing.T) {
	t.Parallel()
	address, queue := testkit.ActiveMQURL(t), testkit.Name(t)
	u, err := url.Parse(address)
	testkit.Must(t, err)
	password, _ := u.User.Password()
	node := stomp.Node{Address: u.Host, Login: u.User.Username(), Passcode: password, Timeout: patience, MaxBody: 1000}
	conn, err := stomp.Dial(t.Context(), node)
	testkit.Must(t, err)
	defer conn.Close()

	testkit.Must(t, conn.Ask(t.Context(), stomp.Frame{Command: "SEND", Body: []byte("x"), Header: stomp.Header{
		"destination": "/queue/" + queue, "content-length": "1", "_watermill_message_uuid": "old", "type": "paid",
		"sekali_packed_0": "JMSType=a+b&bytes=%F", "sekali_packed_1": "F%00",
	}})[0])

	got := subscribe(t, connect(t, address, activemq.Config{}), queue, broker.SubscriberConfig{})()
	want := message.Metadata{"amqp-type": "paid", "JMSType": "a b", "bytes": "\xff\x00"}
	if got.UUID != "old" || !maps.Equal(got.Metadata, want) {
		t.Errorf("got %q with %q, want %q with %q", got.UUID, got.Metadata, "old", want)
	}
}
