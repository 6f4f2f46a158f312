package mill

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"time"
)

// undecodableError is the error of a CQRS processor whose marshaler has refused the body.
type undecodableError struct{ error }

func (e undecodableError) Unwrap() error { return e.error }

// IsUndecodable reports whether Consumer.Handle has failed because a CQRS processor cannot decode the body. It knows the
// errors of Watermill's marshalers for JSON and Protocol Buffers, but not those of a type's own UnmarshalJSON.
func IsUndecodable(err error) bool {
	_, ok := errors.AsType[undecodableError](err)
	return ok
}

// isMarshalerError reports whether err is what a stock marshaler returns for a bad body. A processor passes that on as it
// is, so a wrapped error comes from the handler.
func isMarshalerError(err error, body []byte) bool {
	switch err.(type) { //nolint:errorlint // see above
	case *json.SyntaxError:
		return !json.Valid(body)
	case *json.UnmarshalTypeError, *time.ParseError:
		return true
	default:
		t := reflect.TypeOf(err) // errors.Is with proto.Error would link that module into every service
		return t.Kind() == reflect.Pointer && strings.HasPrefix(t.Elem().PkgPath(), "google.golang.org/protobuf/")
	}
}
