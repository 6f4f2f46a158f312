package dlq

import (
	"cmp"
	"strings"
)

// foreignError returns the exception that Spring AMQP, MassTransit, NServiceBus or Rebus has recorded.
func (m *Message) foreignError() string {
	rebus, _, _ := strings.Cut(m.header("rbs2-error-details"), "\n") // the stack trace follows

	return cmp.Or(m.header("x-exception-message"), m.header("MT-Fault-Message"),
		m.header("NServiceBus.ExceptionInfo.Message"), strings.TrimSpace(rebus))
}

// foreignQueue returns where a message of these frameworks died, if that is certain. Spring records only the route,
// whose key names a queue only on the default exchange.
func (m *Message) foreignQueue(source string) string {
	if queue, ok := strings.CutSuffix(source, "_error"); ok && m.header("MT-Reason") != "" {
		return queue
	}
	if exchange, ok := m.Headers["x-original-exchange"].(string); ok && exchange == "" {
		return m.header("x-original-routingKey")
	}

	return cmp.Or(m.header("NServiceBus.FailedQ"), m.header("rbs2-source-queue"))
}
