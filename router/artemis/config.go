package artemis

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	"github.com/sekali-mq/sekali/internal/transport/login"
)

// Config of a Broker. The zero value works for queues.
type Config struct {
	// Service names the queues through which this service reads multicast addresses, as in orders::stock.orders. It
	// must never change. Defaults to none: it can only publish to them.
	Service string
	// PubSub makes every topic a multicast address, so that each service gets every event. Defaults to false: a topic
	// is a queue, unless it begins with "topic://".
	PubSub bool
	// NoDeclare forbids creating queues. Defaults to false.
	NoDeclare bool
	// TLS for artemis+ssl URLs. The URL's files override it. Defaults to the system's certificate authorities.
	TLS *tls.Config
	// Timeout limits connecting to a node, and how long it may send no heartbeat. Defaults to 15 s.
	Timeout time.Duration
	// MaxMessageSize limits the body of an event in bytes. Defaults to 32 MiB.
	MaxMessageSize int
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

func (c Config) withDefaults() (Config, error) {
	c.Timeout = cmp.Or(c.Timeout, 15*time.Second)
	c.MaxMessageSize = cmp.Or(c.MaxMessageSize, 32<<20)
	c.Logger = secret.Logger(c.Logger)

	var errs []error
	if c.Timeout < time.Second {
		errs = append(errs, fmt.Errorf("Timeout is %s: set at least 1 s", c.Timeout))
	}
	if c.MaxMessageSize < 0 {
		errs = append(errs, fmt.Errorf("MaxMessageSize is %d: set at least 1 byte", c.MaxMessageSize))
	}

	return c, errors.Join(errs...)
}

// node is one server of a URL.
type node struct {
	address string
	login   amqp.SASLType
	tls     *tls.Config
	files   login.TLS // complete tls for each connection
}

// settings are the path and the parameters of a URL.
type settings struct {
	name, dlq string
	groups    bool
	files     login.TLS
}

// parseURL does not quote the URL in its errors, because of the password.
func parseURL(list string, c Config) (nodes []node, all settings, err error) {
	for i, raw := range hostlist.Split(strings.TrimSpace(list)) {
		u, err := url.Parse(raw)
		if err != nil || u.Scheme != scheme && u.Scheme != schemeTLS || u.Hostname() == "" ||
			u.Fragment != "" || strings.Contains(u.Path+u.RawQuery, "@") {
			return nil, all, errors.New("the URL is not valid: write artemis://user:password@host:61616 or " +
				"artemis+ssl://..., and percent-encode the password")
		}

		own, err := settingsOf(u)
		switch {
		case err != nil:
			return nil, all, err
		case i > 0 && own != all:
			return nil, all, errors.New("the URLs of the nodes differ in their path or parameters: make those equal")
		case (c.TLS != nil || own.files.IsSet()) && u.Scheme == scheme:
			return nil, all, errors.New("TLS is set, but the URL is not encrypted: begin it with artemis+ssl://")
		}

		n, port := node{login: amqp.SASLTypeAnonymous(), files: own.files}, "61616"
		if password, _ := u.User.Password(); u.User != nil {
			n.login = amqp.SASLTypePlain(u.User.Username(), password)
		} else if own.files.CertFile != "" {
			n.login = certificateLogin
		}
		if u.Scheme == schemeTLS {
			port, n.tls = "61617", cmp.Or(c.TLS, &tls.Config{MinVersion: tls.VersionTLS12})
		}
		n.address = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
		nodes, all = append(nodes, n), own
	}

	return nodes, all, nil
}

// certificateLogin takes the mechanism that the acceptor offers. An acceptor has EXTERNAL only if its saslMechanisms
// say so, but the broker's login modules see the certificate with ANONYMOUS, too.
func certificateLogin(c *amqp.Conn) error {
	return errors.Join(amqp.SASLTypeExternal("")(c), amqp.SASLTypeAnonymous()(c))
}

func settingsOf(u *url.URL) (settings, error) {
	query, err := url.ParseQuery(u.RawQuery)
	groups, groupsErr := strconv.ParseBool(cmp.Or(query.Get("groups"), "true"))
	files, filesErr := login.TakeTLS(query)
	s := settings{name: "artemis", dlq: cmp.Or(query.Get("dlq"), "DLQ"), groups: groups, files: files}
	if path := strings.Trim(u.Path, "/"); path != "" {
		s.name += ":" + path
	}

	query.Del("dlq")
	query.Del("groups")
	switch {
	case err != nil: // its text may have a secret
		return s, errors.New("the URL's parameters are not valid: join them with &, and percent-encode their values")
	case len(query) > 0:
		return s, login.UnknownParameters(query, "dlq, groups")
	case filesErr != nil:
		return s, filesErr
	case groupsErr != nil:
		return s, errors.New("the URL's parameter groups is not valid: write true or false")
	case checkName(strings.ReplaceAll(s.dlq, "*", "address")) != nil:
		return s, fmt.Errorf("dlq is %q: name one queue, or one for each address as in DLQ::DLQ.*, or write none", s.dlq)
	case checkName(s.name) != nil:
		return s, errors.New("the path of the URL names the broker: keep it short, and to letters and digits")
	}

	return s, nil
}
