// Package login reads the certificates and tokens that a broker's URL names, and explains why a broker refuses them.
// The files rotate, so transports read them for each connection. No error quotes a file's content, or a value that may
// be a secret in place of a path.
package login

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"strings"
)

// Error is a failed login whose text names the fix.
type Error struct {
	err     error
	lasting bool
}

func (e *Error) Error() string { return e.err.Error() }
func (e *Error) Unwrap() error { return e.err }

// Lasting reports whether trying again cannot help until the URL, a file or the broker's configuration changes.
func Lasting(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.lasting
}

// Refusedf returns a lasting [Error].
func Refusedf(format string, args ...any) error {
	return &Error{err: fmt.Errorf(format, args...), lasting: true}
}

// fileError is not lasting for a missing file, which an agent beside the service may still write.
func fileError(parameter string, err error) error {
	return &Error{err: fmt.Errorf("the URL's parameter %s: %w", parameter, err), lasting: !errors.Is(err, fs.ErrNotExist)}
}

const nameCertificate = "name a valid one with certfile=FILE and keyfile=FILE in the URL"

// ExplainTLS adds the fix to the error of a login over TLS, if a certificate may be the cause.
func ExplainTLS(err error) error {
	if _, explained := errors.AsType[*Error](err); explained || err == nil {
		return err
	}

	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
		return Refusedf("%w: use a host name of the broker's certificate, "+
			"and name its authority with cacertfile=FILE in the URL", err)
	}

	socket, _ := errors.AsType[*net.OpError](err)

	// An alert has no exported type, and amqp091-go keeps only its text.
	_, alert, alerted := strings.Cut(err.Error(), "remote error: tls: ")
	if alerted && !strings.HasPrefix(alert, "internal error") {
		if socket != nil {
			err = socket // without the caller's guess at a wrong port
		}
		return Refusedf("%w: the broker refuses the TLS handshake; if it needs a client certificate, %s",
			err, nameCertificate)
	}

	reset := socket != nil && socket.Op != "dial" && !socket.Timeout()
	if reset || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return HungUp(err)
	}

	return err
}

// HungUp explains a TLS connection that ended during the login. The reset of a refused connection can overtake its
// alert. A proxy in front of a stopped node hangs up too, so the error is not lasting.
func HungUp(err error) error {
	return &Error{err: fmt.Errorf("%w; if the broker needs a client certificate, %s", err, nameCertificate)}
}
