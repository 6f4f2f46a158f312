package activemq

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	"github.com/sekali-mq/sekali/internal/transport/login"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
)

// Config of a Broker. The zero value works for queues.
type Config struct {
	// Service names the queues through which this service reads virtual topics, as in
	// Consumer.stock.VirtualTopic.orders. It must never change. Defaults to none: it can only publish to them.
	Service string
	// PubSub makes every topic a virtual topic, so that each service gets every event. The broker needs its
	// statisticsBrokerPlugin. Defaults to false: only topics that begin with "VirtualTopic." are, and others are queues.
	PubSub bool
	// Groups handles the messages of each JMSXGroupID in order at any concurrency, and while instances start and stop. It
	// also sends Topic.Group as the JMSXGroupID. Later messages overtake a delayed retry. Defaults to false, unless the URL
	// has the parameter groups=true.
	Groups bool
	// TLS for stomp+ssl URLs. The URL's files override it. Defaults to the system's certificate authorities.
	TLS *tls.Config
	// Timeout limits connecting to a node, and how long it may send no heartbeat. Defaults to 15 s.
	Timeout time.Duration
	// MaxMessageSize limits the body of a message in bytes. A larger one is not sent, or stays in the broker. Keep it the
	// same in all services. The broker's maxFrameSize applies, too. Defaults to 32 MiB.
	MaxMessageSize int
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

// maxDataLength is the largest body that ActiveMQ reads by default.
const maxDataLength = 100 << 20

func (c Config) withDefaults() (Config, error) {
	c.Timeout = cmp.Or(c.Timeout, 15*time.Second)
	c.MaxMessageSize = cmp.Or(c.MaxMessageSize, 32<<20)
	c.Logger = secret.Logger(c.Logger)

	var errs []error
	if c.Timeout < 100*time.Millisecond {
		errs = append(errs, fmt.Errorf("Timeout is %s: set at least 100 ms", c.Timeout))
	}
	if c.MaxMessageSize < 0 || c.MaxMessageSize > maxDataLength {
		errs = append(errs, fmt.Errorf("MaxMessageSize is %d: set 1 to %d bytes", c.MaxMessageSize, maxDataLength))
	}

	return c, errors.Join(errs...)
}

// location is what a URL says.
type location struct {
	settings

	nodes []stomp.Node
}

// settings are the path and the parameters of a URL.
type settings struct {
	name, dlq string
	groups    bool
	files     login.TLS
}

// parseURL does not quote the URL in its errors, because of the password.
func parseURL(list string, c Config) (l location, err error) {
	for i, raw := range hostlist.Split(strings.TrimSpace(list)) {
		u, err := url.Parse(raw)
		if err != nil || u.Scheme != "stomp" && u.Scheme != "stomp+ssl" || u.Hostname() == "" ||
			u.Fragment != "" || strings.Contains(u.Path+u.RawQuery, "@") {
			return l, errors.New("the URL is not valid: write stomp://user:password@host:61613 or stomp+ssl://..., " +
				"with the port of a STOMP connector, and percent-encode the password")
		}

		s, err := settingsOf(u)
		switch {
		case err != nil:
			return l, err
		case i > 0 && s != l.settings:
			return l, errors.New("the URLs of the nodes differ in their path or parameters: make those equal")
		case (c.TLS != nil || s.files.IsSet()) && u.Scheme == "stomp":
			return l, errors.New("TLS is set, but the URL is not encrypted: begin it with stomp+ssl://")
		}

		n := stomp.Node{Login: u.User.Username(), Files: s.files, Timeout: c.Timeout, MaxBody: c.MaxMessageSize}
		n.Passcode, _ = u.User.Password()
		port := "61613"
		if u.Scheme == "stomp+ssl" {
			port, n.TLS = "61614", cmp.Or(c.TLS, &tls.Config{MinVersion: tls.VersionTLS12})
		}
		n.Address = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
		l = location{s, append(l.nodes, n)}
	}
	l.groups = l.groups || c.Groups

	return l, nil
}

func settingsOf(u *url.URL) (settings, error) {
	name := "activemq"
	if path := strings.Trim(u.Path, "/"); path != "" {
		name += ":" + path
	}

	query, err := url.ParseQuery(u.RawQuery)
	dlq, groups := cmp.Or(query.Get("dlq"), "ActiveMQ.DLQ"), cmp.Or(query.Get("groups"), "false")
	query.Del("dlq")
	query.Del("groups")
	files, filesErr := login.TakeTLS(query)
	switch {
	case filesErr != nil:
		return settings{}, filesErr
	case err != nil: // its text may have a secret
		return settings{}, errors.New("the URL's parameters are not valid: join them with &, and percent-encode their values")
	case len(query) > 0:
		return settings{}, login.UnknownParameters(query, "dlq, groups")
	case groups != "true" && groups != "false":
		return settings{}, errors.New("the parameter groups is not valid: write groups=true")
	case checkName(strings.Replace(dlq, "*", "queue", 1)) != nil:
		return settings{}, fmt.Errorf("dlq is %q: name one queue, or each one's as in DLQ.*, or write none", dlq)
	case checkName(name) != nil:
		return settings{}, errors.New("the path of the URL names the broker: keep it short, and to letters and digits")
	}

	return settings{name, dlq, groups == "true", files}, nil
}
