// Package scheme finds the transport of a broker's URL, and explains a URL that has none.
package scheme

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// transports and a scheme make the import path of the scheme's transport.
const transports = "github.com/sekali-mq/sekali/router/"

// ImportArtemis is the line that registers the scheme artemis.
const ImportArtemis = `import _ "github.com/sekali-mq/sekali/router/artemis"`

// ErrOtherURL means that the broker is supported under another URL, which the error names.
var ErrOtherURL = errors.New("the broker needs another URL")

var (
	// prefix also takes Artemis' list "(tcp://a,tcp://b)".
	prefix = regexp.MustCompile(`^\(?([A-Za-z][A-Za-z0-9+.-]*):`)
	// javaNode finds the scheme, host and port of each node in the URL of a Java client.
	javaNode = regexp.MustCompile(`([a-z+]+)://([\w.-]+|\[[0-9a-fA-F:]+\])(:\d+)?`)
)

// Of returns the scheme of a URL in lower case, or "".
func Of(url string) string {
	if m := prefix.FindStringSubmatch(url); m != nil {
		return strings.ToLower(m[1])
	}

	return ""
}

// Opener returns the registered transport of a URL. The error names the import or the URL to use instead. Both results are
// nil if the URL is for RabbitMQ or ActiveMQ to judge.
func Opener(url string) (broker.Opener, error) {
	name := Of(url)
	if open := broker.Registered(name); open != nil {
		return open, nil
	}

	switch base, _, _ := strings.Cut(name, "+"); base {
	case "artemis", "kafka":
		if broker.Registered(base) != nil {
			return nil, fmt.Errorf("%w: use %s://, or %[2]s+ssl:// for TLS", ErrOtherURL, base)
		}
		return nil, fmt.Errorf("the program lacks the transport for %s://: add import _ %q", name, transports+base)
	case "failover", "tcp", "ssl", "nio", "auto":
		return nil, explainJava(url)
	case "amqp", "amqps", "stomp":
		return nil, nil
	}

	const choices = "use amqp:// for RabbitMQ, stomp:// for ActiveMQ Classic, artemis:// for Artemis or kafka:// for Kafka"
	switch {
	case !strings.Contains(url, "://"): // what looks like a scheme may be a host or a user
		return nil, errors.New("the broker's URL has no scheme: " + choices)
	case name == "":
		return nil, nil
	}

	return nil, fmt.Errorf("no transport takes %s://: %s; other brokers run through package pubsub and service.OpenOn",
		name, choices)
}

// explainJava translates the URL of a JMS client. It quotes hosts only if the URL has no login.
func explainJava(url string) error {
	tls, stompPort := "", ":61613"
	if strings.Contains(url, "ssl://") || strings.Contains(url, "amqps://") || strings.Contains(url, "sslEnabled=true") {
		tls, stompPort = "+ssl", ":61614"
	}

	nodes := javaNode.FindAllStringSubmatch(url, -1)
	if len(nodes) == 0 || strings.Contains(url, "@") {
		nodes = [][]string{{"", "", "HOST", ":PORT"}}
	}

	var classic, artemis []string
	for _, node := range nodes {
		host, port := node[2], node[3]
		if artemis = append(artemis, host+port); !strings.HasPrefix(node[1], "stomp") {
			port = stompPort
		}
		classic = append(classic, host+port)
	}

	return fmt.Errorf("%w than a Java client: for ActiveMQ Classic, use the port of its STOMP connector, "+
		"as in stomp%s://user:xxxxx@%s; for Artemis, use artemis%[2]s://user:xxxxx@%[4]s, and %s",
		ErrOtherURL, tls, strings.Join(classic, ","), strings.Join(artemis, ","), ImportArtemis)
}

// IsAMQP reports whether a URL is for package rabbit.
func IsAMQP(url string) bool { return strings.HasPrefix(url, "amqp") }

// IsSTOMP reports whether a URL is for package activemq.
func IsSTOMP(url string) bool { return strings.HasPrefix(url, "stomp") }

// products has the broker of each scheme for messages, and the name that its consumers store.
var products = map[string]struct{ title, stored string }{
	"amqp":    {"RabbitMQ", ""},
	"amqps":   {"RabbitMQ", ""},
	"stomp":   {"ActiveMQ", "activemq"},
	"artemis": {"Artemis", "artemis"},
	"kafka":   {"Kafka", "kafka"},
}

// Product names the broker of a URL for messages. It is empty for an unknown scheme.
func Product(url string) string { return products[withoutTLS(url)].title }

// Traits predicts the traits of a URL's transport before that is opened. An unknown scheme has none.
func Traits(url string) traits.Set {
	product, known := products[withoutTLS(url)]
	if !known {
		return traits.Set{}
	}

	return traits.Presume(product.stored)
}

func withoutTLS(url string) string {
	base, _, _ := strings.Cut(Of(url), "+")
	return base
}
