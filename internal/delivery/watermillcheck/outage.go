package watermillcheck

import (
	"errors"
	"io"
	"net"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// outageTexts are parts of the errors of stock publishers whose broker or Kafka partition is unavailable.
var outageTexts = []string{
	"not connected to AMQP",
	"nats: timeout",
	// Sarama
	"leadership election", "not the leader", "in-sync replicas", "user-specified time limit", "Disk error",
	"broker not connected", "run out of available brokers", "circuit breaker is open",
}

// IsOutage reports whether the error of a Watermill publisher is known to say nothing about its message.
func IsOutage(err error) bool {
	if err == nil || broker.ResultOf(err) == broker.Refused || inbox.ClassOf(err) == driver.Permanent {
		return false
	}

	_, network := errors.AsType[net.Error](err)
	if network || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return true
	}

	return slices.ContainsFunc(outageTexts, func(part string) bool { return strings.Contains(err.Error(), part) })
}
