package rabbit

import (
	"errors"
	"net"
	"net/url"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
)

var (
	errURLSyntax = errors.New("URL cannot be read as amqp://user:password@host:port/vhost: " +
		"characters like / ? # @ : % in user or password must be percent-encoded (net/url.UserPassword does it)")
	errURLScheme = errors.New("URL must begin with amqp:// or amqps://")
	errURLNodes  = errors.New("URLs differ in scheme or virtual host: name the nodes as amqp://user:password@a,b,c/vhost")
	errURLParams = errors.New("URL has a query parameter that cannot be read: heartbeat and channel_max take 0 to 65535, connection_timeout milliseconds")
)

// cluster checks the URLs of all nodes. It returns what may be shown of them, and the last one.
func cluster(urls []string) (shown string, last amqp.URI, err error) {
	hosts := make([]string, len(urls))
	var vhost string
	for i, raw := range urls {
		addr, err := address(raw)
		if err != nil {
			return "", last, err
		}
		hosts[i], vhost, _ = strings.Cut(addr, "/")

		uri, err := amqp.ParseURI(raw)
		switch {
		case err != nil:
			return "", last, errURLParams
		case i > 0 && (uri.Scheme != last.Scheme || uri.Vhost != last.Vhost):
			return "", last, errURLNodes
		}
		last = uri
	}

	return strings.Join(hosts, ",") + "/" + vhost, last, nil
}

// address checks an AMQP URL and returns what may be shown of it. No error
// repeats any part of the URL: where parsing fails, it is not known which part was
// the password. (net/url quotes the whole input, or the broken part.)
func address(raw string) (string, error) {
	if strings.ContainsAny(raw, " \t\r\n") {
		return "", errURLSyntax
	}
	u, err := url.Parse(raw)
	if err != nil || u.Opaque != "" || strings.Contains(u.Host, ",") {
		return "", errURLSyntax
	}
	if u.Scheme != "amqp" && u.Scheme != "amqps" {
		return "", errURLScheme
	}
	if strings.Contains(u.Path, "@") || strings.Contains(u.RawQuery, "@") || strings.Contains(u.Fragment, "@") {
		return "", errURLSyntax // the authority ended inside the password
	}
	host, port := u.Hostname(), u.Port()
	if host == "" {
		host = "localhost"
	}
	if port == "" {
		port = map[string]string{"amqp": "5672", "amqps": "5671"}[u.Scheme]
	}
	vhost := strings.TrimPrefix(u.Path, "/")
	return net.JoinHostPort(host, port) + "/" + vhost, nil
}
