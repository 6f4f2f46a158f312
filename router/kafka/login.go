package kafka

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"regexp"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/sekali-mq/sekali/internal/transport/login"
)

const saslOAuth = "oauthbearer"

// extensionList is the syntax of the parameter sasl_extensions.
var extensionList = regexp.MustCompile(`^[A-Za-z]+=[^,]+(,[A-Za-z]+=[^,]+)*$`)

// checkLogin reports the parts of a URL's login that do not fit together.
func (s *settings) checkLogin(hasUser bool) error {
	usesToken := s.sasl == saslOAuth || s.tokenFile != "" || s.extensions != ""
	usesPassword := !usesToken && (hasUser || s.sasl != "")

	switch {
	case usesToken && (s.sasl != saslOAuth || s.tokenFile == "" || hasUser):
		return errors.New("the URL's OAuth login is not valid: write sasl=oauthbearer and token_file=FILE, and no user")
	case usesPassword && (s.user == "" || s.password == "" || s.sasl == ""):
		return errors.New("the URL's login is incomplete: write user:password@ before the hosts, " +
			"and add sasl=plain, sasl=scram-sha-256 or sasl=scram-sha-512")
	}

	return nil
}

// mechanism returns nil if the URL names no known one.
func (s *settings) mechanism() sasl.Mechanism {
	switch s.sasl {
	case "plain":
		return plain.Auth{User: s.user, Pass: s.password}.AsMechanism()
	case "scram-sha-256":
		return scram.Auth{User: s.user, Pass: s.password}.AsSha256Mechanism()
	case "scram-sha-512":
		return scram.Auth{User: s.user, Pass: s.password}.AsSha512Mechanism()
	case saslOAuth:
		return oauth.Oauth(s.readToken)
	}

	return nil
}

// readToken runs for each connection, and again before the broker would end the connection's session.
func (s *settings) readToken(context.Context) (oauth.Auth, error) {
	extensions := make(map[string]string)
	for pair := range strings.SplitSeq(s.extensions, ",") {
		if name, value, ok := strings.Cut(pair, "="); ok {
			extensions[name] = value
		}
	}
	token, err := login.Token(s.tokenFile)

	return oauth.Auth{Token: token, Extensions: extensions}, err
}

// withTLS adds a dialer that reads the files for each connection. The user's options may set its timeout, or replace it
// with their own kgo.DialTLSConfig.
func withTLS(options []kgo.Opt, base *tls.Config, files login.TLS) ([]kgo.Opt, error) {
	fixed, err := files.Config(base)
	if err != nil {
		return nil, err
	}
	options = append([]kgo.Opt{kgo.DialTLSConfig(fixed)}, options...)
	if !files.IsSet() {
		return options, nil
	}

	// Only a client tells the values of options. Its context has ended, so it connects to nothing.
	ended, end := context.WithCancel(context.Background())
	end()
	resolved, err := kgo.NewClient(append(options, kgo.WithContext(ended))...)
	if err != nil {
		return nil, optionsError(err)
	}
	defer resolved.Close()
	if resolved.OptValue(kgo.DialTLSConfig) != fixed {
		return options, nil
	}

	timeout, _ := resolved.OptValue(kgo.DialTimeout).(time.Duration)
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		config, err := files.Config(fixed)
		if err != nil {
			return nil, err
		}
		dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: timeout}, Config: config}

		return dialer.DialContext(ctx, network, address)
	}

	return append(options, kgo.DialTLSConfig(nil), kgo.Dialer(dial)), nil
}
