package dead

// Spring AMQP, MassTransit, NServiceBus and Rebus add headers to a failed message, and publish it to an error queue.
// EasyNetQ wraps the message instead, and unwrapEasyNetQ turns its wrapper into such headers.

import (
	"cmp"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"
)

// foreignError returns the exception that another framework has recorded, without its stack trace.
func (m *Message) foreignError() string {
	firstLine := func(header string) string {
		line, _, _ := strings.Cut(Header(m, header), "\n")
		return strings.TrimSpace(line)
	}

	return cmp.Or(
		firstLine(easyNetQException),
		Header(m, "x-exception-message"), firstLine("x-exception-stacktrace"),
		Header(m, "MT-Fault-Message"), Header(m, "MT-Reason"),
		Header(m, "NServiceBus.ExceptionInfo.Message"), Header(m, "NServiceBus.ExceptionInfo.ExceptionType"),
		firstLine("rbs2-error-details"),
	)
}

// foreignQueue returns where a message of another framework died, if that is certain. Spring records only the route,
// whose key names a queue only on the default exchange.
func (m *Message) foreignQueue(source string) string {
	spring := ""
	if exchange, ok := m.Headers["x-original-exchange"].(string); ok && exchange == "" {
		spring = Header(m, "x-original-routingKey")
	}

	return cmp.Or(Header(m, easyNetQQueue), m.massTransitQueue(source), Header(m, "NServiceBus.FailedQ"),
		Header(m, "rbs2-source-queue"), spring)
}

// massTransitQueue reads the address of a fault, such as rabbitmq://host/vhost/orders. A skipped message has no address,
// and neither has a fault of an old version, but their queues are named after the endpoint.
func (m *Message) massTransitQueue(source string) string {
	reason := Header(m, "MT-Reason")
	address, err := url.Parse(Header(m, "MT-Fault-InputAddress"))
	if reason == "fault" && err == nil && strings.Trim(address.Path, "/") != "" {
		return path.Base(address.Path)
	}

	for _, suffix := range []string{"_error", "_skipped"} {
		if queue, ok := strings.CutSuffix(source, suffix); ok && reason != "" {
			return queue
		}
	}

	return ""
}

// foreignRoute returns the route that another framework has recorded. MassTransit records none, but it moves a message
// under its routing key.
func (m *Message) foreignRoute() (exchange, routingKey string, ok bool) {
	if key, ok := m.Headers[easyNetQRoutingKey].(string); ok {
		return Header(m, easyNetQExchange), key, true
	}
	if key, ok := m.Headers["x-original-routingKey"].(string); ok {
		return Header(m, "x-original-exchange"), key, true
	}
	if Header(m, "MT-Reason") != "" && m.Exchange != "" && m.RoutingKey != "" {
		return "", m.RoutingKey, true
	}

	return "", "", false
}

// foreignFailurePrefixes begin the headers that describe a failure or count attempts.
var foreignFailurePrefixes = []string{
	"x-exception-message", "x-exception-stacktrace", "x-original-exchange", "x-original-routingKey",
	"MT-Reason", "MT-Fault-", "MT-Redelivery-Count",
	"NServiceBus.FailedQ", "NServiceBus.TimeOfFailure", "NServiceBus.ExceptionInfo.", "NServiceBus.Retries",
	"rbs2-error-details", "rbs2-source-queue", "rbs2-delivery-count",
	easyNetQPrefix,
}

// Original returns a letter's message, and a copy of its headers without the failure that another framework has recorded.
// With its old count of deliveries, Rebus would return the message to the error queue without running the handler.
func Original(l *Letter, m *Message) (_ *Message, headers map[string]any) {
	isForeign := l.Reason == Poisoned
	if l.Reason == Unexplained { // an earlier release has stored EasyNetQ's wrapper
		if inner, err := m.unwrapEasyNetQ(l.Source); err == nil && inner != m {
			m = inner
			isForeign = true
		}
	}

	headers = maps.Clone(m.Headers)
	died := m.decisiveDeath(l.Source)
	mayReadErrors := died.isFailure() && died.Queue != m.foreignQueue(l.Source) // the reader of an error queue needs them
	if isForeign && !mayReadErrors {
		maps.DeleteFunc(headers, isForeignFailure)
	}

	return m, headers
}

func isForeignFailure(name string, _ any) bool {
	if name == "MT-Fault-Address" { // the sender has set it
		return false
	}

	return slices.ContainsFunc(foreignFailurePrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}
