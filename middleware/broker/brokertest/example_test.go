package brokertest_test

import (
	"testing"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
)

func ExampleRun() {
	var (
		t       *testing.T                         // of your test
		connect func(service string) broker.Broker // your transport
	)

	brokertest.Run(t, func(_ *testing.T, service string) broker.Broker {
		return connect(service)
	}, brokertest.Config{})
}
