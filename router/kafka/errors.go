package kafka

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/transport/login"
)

// setupError is a fault of the URL, the rights or the cluster's configuration.
type setupError struct{ error }

func (e setupError) Unwrap() error { return e.error }

func setupErrorf(format string, args ...any) error { return setupError{fmt.Errorf(format, args...)} }

// needsOperator reports whether trying again cannot help.
func needsOperator(err error) bool {
	_, ok := errors.AsType[setupError](err)
	return ok
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}

// explainConnect adds the fix to the error of a client's first request. A closed socket alone stays an outage: a proxy
// in front of a stopped node closes sockets, too.
func (b *transport) explainConnect(ctx context.Context, client *kgo.Client, err error) error {
	const listener = "use the port of a Kafka listener for clients, with kafka+ssl:// if it has TLS, and kafka:// if not"

	if b.encrypted {
		err = login.ExplainTLS(err)
	}
	_, notTLS := errors.AsType[tls.RecordHeaderError](err)
	socket, _ := errors.AsType[*net.OpError](err)

	switch {
	case login.Lasting(err):
		return setupError{err}
	case errors.Is(err, kerr.SaslAuthenticationFailed) && b.sasl == saslOAuth:
		return setupErrorf("the login is refused: check that the token in token_file has not expired, "+
			"and is meant for this cluster (%w)", err)
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return setupErrorf("the login is refused: check the user, the password and sasl in the URL (%w)", err)
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return setupErrorf("the listener has other SASL mechanisms: change sasl in the URL (%w)", err)
	case errors.Is(err, kerr.IllegalSaslState):
		return setupErrorf("the listener has no SASL: remove the login from the URL, or use another port (%w)", err)
	case notTLS, strings.Contains(err.Error(), "response size"): // franz-go has no type for another protocol's answer
		return setupErrorf("%s (%w)", listener, err)
	case socket != nil && socket.Op == "dial", errors.Is(err, fs.ErrNotExist), ctx.Err() != nil:
		return err
	}

	if offered := b.offeredMechanisms(ctx, client); len(offered) > 0 {
		return setupErrorf("the listener needs a login: %s", loginAdvice(offered))
	}

	return fmt.Errorf("%w; if this lasts, %s", err, listener)
}

// offeredMechanisms returns the SASL mechanisms of a listener that still waits for a login. It needs a new client:
// franz-go reports a failed request before it drops the connection, so the next request can be sent on the closed socket.
func (b *transport) offeredMechanisms(ctx context.Context, failed *kgo.Client) []string {
	ctx, cancel := context.WithTimeout(ctx, pingEvery)
	defer cancel()

	hosts, _ := failed.OptValue(kgo.SeedBrokers).([]string)
	client, err := b.newClientAt(hosts, kgo.WithContext(ctx))
	if err != nil {
		return nil
	}
	defer client.Close()

	seeds := client.SeedBrokers()
	answer, err := kmsg.NewPtrSASLHandshakeRequest().RequestWith(ctx, seeds[len(seeds)-1])
	if err != nil || answer.ErrorCode != kerr.UnsupportedSaslMechanism.Code {
		return nil
	}

	return answer.SupportedMechanisms
}

// loginAdvice names only the logins that the URL takes.
func loginAdvice(offered []string) string {
	var logins, withPassword []string
	for _, name := range offered {
		s := settings{sasl: strings.ToLower(name)}
		if s.sasl == saslOAuth {
			logins = append(logins, "sasl=oauthbearer and token_file=FILE")
		} else if s.mechanism() != nil {
			withPassword = append(withPassword, "sasl="+s.sasl)
		}
	}
	if withPassword != nil {
		logins = append(logins, "user:password@ and "+strings.Join(withPassword, " or "))
	}
	if logins == nil {
		return "use another listener, or set kafka.Config.ClientOptions for " + strings.Join(offered, " or ")
	}

	return "add " + strings.Join(logins, ", or ") + " to the URL"
}
