package dlq

import (
	"cmp"
	"strings"
)

// foreignError returns the exception that Spring AMQP, MassTransit or NServiceBus has recorded.
func (m *Message) foreignError() string {
	return cmp.Or(
		m.header("x-exception-message"), m.header("MT-Fault-Message"), m.header("NServiceBus.ExceptionInfo.Message"))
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

	return m.header("NServiceBus.FailedQ")
}
