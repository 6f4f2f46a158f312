package identity

import (
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// ErrOtherQueue begins the refusal of a consumer that is registered with another queue.
var ErrOtherQueue = errors.New(errortext.OtherQueue)

// OtherQueue returns ErrOtherQueue with the registered queue, and the one that a start has asked for.
func OtherQueue(registered, asked string) error {
	return fmt.Errorf("%w%s", ErrOtherQueue, errortext.AskedFor(registered, asked))
}
