package hostlist

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strings"
)

// usualPorts are those that a URL may leave out: of AMQP, STOMP, Artemis and Kafka.
var usualPorts = []string{"", "5671", "5672", "61613", "61614", "61616", "9092"}

// Addresses returns the host, port and virtual host of each node, in one spelling as far as the URL shows that. It leaves
// out logins, parameters, and the nodes that it cannot parse.
func Addresses(list string) (addresses []string) {
	for _, node := range Split(list) {
		u, err := url.Parse(node)
		if err != nil || u.Scheme == "" {
			continue
		}

		host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
		if host == "" || net.ParseIP(host).IsLoopback() {
			host = "localhost"
		}
		if !slices.Contains(usualPorts, u.Port()) {
			host = net.JoinHostPort(host, u.Port())
		}

		virtualHost := cmp.Or(strings.TrimPrefix(u.Path, "/"), "/")
		addresses = append(addresses, host+" "+virtualHost)
	}

	return addresses
}
