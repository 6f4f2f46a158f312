package artemis

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/transport/login"
	"github.com/sekali-mq/sekali/router/internal/amqpraw"
)

// setupError is a fault of the URL, the rights or the broker's configuration.
type setupError struct{ error }

func (e setupError) Unwrap() error { return e.error }

func setupErrorf(format string, args ...any) error { return setupError{fmt.Errorf(format, args...)} }

// needsOperator reports whether trying again cannot help.
func needsOperator(err error) bool {
	_, ok := errors.AsType[setupError](err)
	return ok || login.Lasting(err)
}

var errNoQueue = errors.New("does not exist")

// answerError is an error from the broker, in the broker's own words. The library would print a Go struct.
type answerError struct{ answer *amqp.Error }

func (e answerError) Error() string { return cmp.Or(e.answer.Description, string(e.answer.Condition)) }
func (e answerError) Unwrap() error { return e.answer }

// readable takes an error of the library.
func readable(err error) error {
	if answer, ok := errors.AsType[*amqp.Error](err); ok {
		return answerError{answer}
	}

	return err
}

func hasCondition(err error, conditions ...amqp.ErrCond) bool {
	answer, ok := errors.AsType[*amqp.Error](err)
	return ok && slices.Contains(conditions, answer.Condition)
}

// mentions is for the answers to which Artemis gives no condition of their own.
func mentions(err error, texts ...string) bool {
	return err != nil && slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(err.Error(), text) })
}

func forbidden(err error) bool {
	return hasCondition(err, amqp.ErrCondUnauthorizedAccess) || mentions(err, "does not have permission")
}

// absent reports whether an attach has found no destination, and could not create one.
func absent(err error) bool {
	const noSuchAddress = "AMQ119002"

	return hasCondition(err, amqp.ErrCondNotFound) || mentions(err, noSuchAddress, "permission='CREATE_")
}

// explainLogin adds the fix to an error from a server that has accepted the socket.
func explainLogin(err error) error {
	if other, ok := errors.AsType[*amqpraw.ProtocolError](err); ok {
		return setupErrorf("%w: %s", err, adviceFor(other.Greeting))
	}
	if forbidden(err) || mentions(err, "auth failed with code 0x1", "no supported auth mechanism", "AMQ229031") {
		return setupErrorf("the login is refused: check the user and the password in the URL, "+
			"or the name in the certificate of certfile (%w)", err)
	}

	return fmt.Errorf("log in: %w; if this lasts, %s", err, adviceFor(""))
}

// adviceFor returns the fix for a server with this greeting or product name.
func adviceFor(server string) string {
	switch {
	case strings.HasPrefix(server, "AMQP"), strings.Contains(server, "RabbitMQ"):
		return "for RabbitMQ, begin the URL with amqp://"
	case strings.Contains(server, "ActiveMQ"), strings.HasPrefix(server, "ERROR"):
		return "for ActiveMQ Classic, write stomp://user:password@host:61613"
	}

	return "use the port of an acceptor with the protocol AMQP, such as 61616, and artemis+ssl:// if it has TLS " +
		"(ActiveMQ Classic needs stomp://)"
}

// explainTLS adds the fix to an error from opening a socket with TLS.
func explainTLS(err error) error {
	const plain = "if the acceptor has no TLS, begin the URL with artemis://"

	if _, other := errors.AsType[tls.RecordHeaderError](err); other {
		return setupErrorf("%w: %s", err, plain)
	}
	if errors.Is(err, io.EOF) || errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%w: %s", err, plain)
	}

	return err
}
