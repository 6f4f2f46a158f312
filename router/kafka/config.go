package kafka

import (
	"crypto/tls"
	"log/slog"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Config of a Broker. The zero value can publish.
type Config struct {
	// Service names the queues and consumer groups. It has letters, digits, '-' and '_', and must never change.
	// Defaults to none: the broker cannot subscribe.
	Service string
	// NoDeclare forbids creating topics. Defaults to false.
	NoDeclare bool
	// TLS for kafka+ssl URLs. The URL's files override it. Defaults to the system's certificate authorities.
	TLS *tls.Config
	// ClientOptions go to every franz-go client, such as kgo.SASL for AWS IAM. Acks, partitioning, groups and
	// offsets are not theirs to set. Defaults to none.
	ClientOptions []kgo.Opt
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}
