package port

import (
	"fmt"
	"log/slog"
	"reflect"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/peek"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// AddUnwrap is the fix for a wrapper that hides its transport.
const AddUnwrap = "give the wrapper the method Unwrap() broker.Broker, which returns the inner broker"

// maxHidden ends the search in wrappers that refer to each other.
const maxHidden = 8

// provider is a transport that calls Provide.
type provider interface{ As(target any) bool }

// WarnOfWrapper logs a warning if a wrapper without Unwrap hides optional interfaces. Its program may not need them.
func WarnOfWrapper(b broker.Broker, log *slog.Logger) {
	loses := hides[provider](b) || hides[broker.Capable](b) || hides[broker.Connector](b) ||
		hides[broker.Counter](b) || hides[broker.Declarer](b)
	if loses {
		log.Warn("a wrapper hides features of its broker, such as counts or the order of retries: "+AddUnwrap,
			"wrapper", fmt.Sprintf("%T", innermost(b)))
	}
}

// hides reports whether a broker inside b is a T that broker.As cannot find.
func hides[T any](b broker.Broker) bool {
	if _, found := broker.As[T](b); found {
		return false
	}

	return slices.ContainsFunc(hiddenBrokers(b), func(inner reflect.Value) bool {
		return inner.Type().Implements(reflect.TypeFor[T]())
	})
}

// innermost returns the last broker that Unwrap reaches.
func innermost(b broker.Broker) broker.Broker {
	for unwrap(b) != nil {
		b = unwrap(b)
	}

	return b
}

func unwrap(b broker.Broker) broker.Broker {
	if wrapper, ok := b.(broker.Wrapper); ok {
		return wrapper.Unwrap()
	}

	return nil
}

// hiddenBrokers returns the brokers in the fields of a wrapper without Unwrap, the outermost first. That is a guess, so no
// message goes through them.
func hiddenBrokers(b broker.Broker) (hidden []reflect.Value) {
	last := innermost(b)
	if _, onPurpose := last.(broker.Wrapper); onPurpose {
		return nil
	}

	for inner := brokerField(reflect.ValueOf(last)); inner.IsValid() && len(hidden) < maxHidden; inner = brokerField(inner) {
		hidden = append(hidden, inner)
	}

	return hidden
}

// brokerField returns the broker in the first field of a struct that has one, or the zero Value.
func brokerField(wrapper reflect.Value) reflect.Value {
	wrapper = reflect.Indirect(wrapper)
	if wrapper.Kind() != reflect.Struct {
		return reflect.Value{}
	}

	for _, field := range peek.EveryField(wrapper) {
		if !field.Type().Implements(reflect.TypeFor[broker.Broker]()) || field.IsZero() {
			continue
		}
		if field.Kind() == reflect.Interface {
			return field.Elem()
		}

		return field
	}

	return reflect.Value{}
}
