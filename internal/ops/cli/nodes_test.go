package cli

import (
	"net"
	"net/url"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAFrozenBrokerNodeIsPassedOver(t *testing.T) {
	t.Parallel()
	frozen, err := net.Listen("tcp", "127.0.0.1:0") // the kernel accepts, and nothing answers
	if err != nil {
		t.Fatal(err)
	}
	defer frozen.Close()

	s := newShop(t, places[0])
	s.create("dlq")
	list := changed(t, testkit.RabbitMQ(t), func(u *url.URL) { u.Host = frozen.Addr().String() + "," + u.Host })

	s.call("dlq", "collect", "no.such.dlq", "--until-empty", "--amqp", list).
		sentence(exitFailed, `there is no queue "no.such.dlq"`)
}
