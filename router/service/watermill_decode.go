package service

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"net"
	"os"
	"reflect"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// A CQRS processor returns its marshaler's error like any other, but no retry can decode the body. So the service gives
// such an error the marks that Handle gives it: the message becomes a dead letter, unless another release may decode it.
// With DeclareTypes, that is a release with other Go fields. Without it, the types are unknown, so any other build counts.

// asUndecodable returns the error for a run that has failed with err because of its body. Otherwise it returns nil.
func (d *declaredTypes) asUndecodable(msg *message.Message, err error) error {
	if d != nil {
		if t := d.types[d.marshaler.NameFromMessage(msg)]; t != nil && d.failsAgain(msg, t, err) {
			return unfit(&decodeError{into: t, cause: err})
		}
		return nil
	}
	if mill.IsUndecodable(err) {
		return unfit(&decodeError{cause: err})
	}

	return nil
}

// failsAgain reports whether err is the marshaler's verdict on the body. A marshaler may also fail because it cannot reach
// its schema registry.
func (d *declaredTypes) failsAgain(msg *message.Message, t reflect.Type, err error) bool {
	_, isNetwork := errors.AsType[net.Error](err)
	_, asksForRetry := inbox.RetryDelay(err)
	if isNetwork || asksForRetry || inbox.ClassOf(err) != driver.Plain {
		return false
	}

	again := d.marshaler.Unmarshal(msg.Copy(), reflect.New(t).Interface())

	return again != nil && reflect.DeepEqual(rootCause(again), rootCause(err)) //nolint:govet // the errors of two calls are never identical
}

func rootCause(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}

	return err
}

// buildDigest differs between two builds of a program, because the linker writes the build ID near the start of the file.
// If the file cannot be read, all builds count as one.
var buildDigest = sync.OnceValue(func() string {
	const head = 64 << 10

	hash := sha256.New()
	path, _ := os.Executable()
	if file, err := os.Open(path); err == nil {
		_, _ = io.CopyN(hash, file, head)
		_ = file.Close()
	}

	return hex.EncodeToString(hash.Sum(nil)[:6])
})
