package amqpdial

import (
	"cmp"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/transport/login"
)

// withTLS reads the files of the URL. Like amqp091-go, it ignores them without amqps://, and if the program has its own
// TLS configuration.
func withTLS(config amqp.Config, uri amqp.URI) (amqp.Config, error) {
	if uri.Scheme != "amqps" || config.TLSClientConfig != nil {
		return config, nil
	}

	files := login.TLS{CAFile: uri.CACertFile, CertFile: uri.CertFile, KeyFile: uri.KeyFile, ServerName: uri.ServerName}
	var err error
	config.TLSClientConfig, err = files.Config(nil)

	return config, err
}

// secured adds TLS to a connection if its URL asks for that.
func secured(conn net.Conn, config amqp.Config, uri amqp.URI) net.Conn {
	if uri.Scheme != "amqps" {
		return conn
	}

	settings := new(tls.Config)
	if config.TLSClientConfig != nil {
		settings = config.TLSClientConfig.Clone()
	}
	settings.ServerName = cmp.Or(settings.ServerName, uri.Host)

	return tls.Client(conn, settings)
}

// explainTLS adds the fix to the error of a login, if a certificate may be the cause.
func explainTLS(err error, config amqp.Config, uri amqp.URI) error {
	if uri.Scheme != "amqps" {
		return err
	}

	err = login.ExplainTLS(err)
	answer, _ := errors.AsType[*amqp.Error](err)
	refused := errors.Is(err, amqp.ErrCredentials) || errors.Is(err, amqp.ErrSASL)
	external := slices.ContainsFunc(uri.AuthMechanism, func(name string) bool { return strings.EqualFold(name, "external") })

	switch {
	case answer == nil || login.Lasting(err):
		return err
	case refused && external:
		return login.Refusedf("login refused: the broker must offer EXTERNAL, and have a user with the name in the "+
			"certificate of certfile (%w)", err)
	case refused && uri.CertFile != "" && config.SASL == nil:
		return login.Refusedf("login refused: check user and password, or add auth_mechanism=external to the URL "+
			"if the certificate is the login (%w)", err)
	case answer.Code == amqp.FrameError || errors.Is(err, amqp.ErrClosed):
		return login.HungUp(err)
	}

	return err
}
