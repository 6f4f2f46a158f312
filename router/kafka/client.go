package kafka

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// newClient does not connect yet. The options in own override the user's options.
func (b *Broker) newClient(own ...kgo.Opt) (*kgo.Client, error) {
	client, err := kgo.NewClient(slices.Concat(b.options, own)...)
	if err != nil {
		return nil, setupErrorf("check kafka.Config.ClientOptions: %w", err)
	}

	return client, nil
}

// clientOptions returns the options that all clients share.
func clientOptions(seeds []string, s settings, c Config) ([]kgo.Opt, error) {
	options := []kgo.Opt{
		kgo.SeedBrokers(seeds...),
		kgo.ClientID(strings.TrimSuffix("sekali-"+c.Service, "-")),
		kgo.DialTimeout(5 * time.Second),
		kgo.MetadataMinAge(250 * time.Millisecond), // finds a new leader or topic soon
		kgo.MetadataMaxAge(time.Minute),
		kgo.DisableClientMetrics(), // sending them delays Close
	}
	if mechanism := s.mechanism(); mechanism != nil {
		options = append(options, kgo.SASL(mechanism))
	}

	if s.encrypted {
		config, err := tlsConfig(c.TLS, s.caFile)
		if err != nil {
			return nil, err
		}
		options = append(options, kgo.DialTLSConfig(config))
	} else if c.TLS != nil {
		return nil, errors.New("TLS is set, but the URL is not encrypted: begin it with kafka+ssl://")
	}

	return append(options, c.ClientOptions...), nil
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
	}

	return nil
}

func tlsConfig(given *tls.Config, caFile string) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if given != nil {
		config = given.Clone()
	}
	if caFile == "" {
		return config, nil
	}

	authorities, err := os.ReadFile(caFile)
	if err != nil {
		return nil, fmt.Errorf("the URL's parameter ca: %w", err)
	}
	config.RootCAs = x509.NewCertPool()
	if !config.RootCAs.AppendCertsFromPEM(bytes.TrimPrefix(authorities, []byte("\ufeff"))) {
		return nil, fmt.Errorf("%q has no PEM certificate: export a Java truststore with keytool -list -rfc", caFile)
	}

	return config, nil
}
