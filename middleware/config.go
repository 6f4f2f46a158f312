package middleware

import (
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
)

// Config says how messages become claims, for [Idempotent] and in a service. The zero value works. Its fields, which the
// [reference] explains, are:
//
//	Key               inbox.Key
//	Consumer          string
//	ConsumerIsHandler bool
//	Queue             string
//	Mode              inbox.Mode
//	Fingerprint       func(msg *message.Message) []byte
//	ProcessUnclaimed  bool
//	Tombstones        bool
//	IgnoreTombstones  bool
//
// [reference]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/configuration.md
type Config = stack.Config

// StackConfig is the type of a service's Config.Router.Stack: a [Config], and the treatment of messages that fail. The zero
// value works. Its fields, which the [reference] explains, are:
//
//	Config
//	DeadLetterTopic func(queue string) string
//	Delays          []time.Duration
//	MaxAttempts     int
//	InPlace         time.Duration
//	PublishTimeout  time.Duration
//	Logger          *slog.Logger
//	BatchBy         func(msg *message.Message) string
//	Order           settle.Ordering
//
// [reference]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/configuration.md
type StackConfig = stack.Settings

// Ordering makes a consumer handle each group's messages in the order of their numbers. Get one from Store.By of package order.
// It is not for others to implement.
type Ordering = settle.Ordering
