package settle

import (
	"errors"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
)

// Fingerprinter takes the place of middleware.Config.Fingerprint, which cannot fail. After an error, nothing is claimed:
// a substitute would be stored, and would make each later copy a conflict.
type Fingerprinter interface {
	TryFingerprint(msg *message.Message) ([]byte, error)
}

// UseFingerprinter gives a stack its Fingerprinter, which may be nil. Call it before the first message.
func UseFingerprinter(stack Linked, f Fingerprinter) { stack.settleLink().settler.fingerprinter = f }

// Fingerprinter returns what UseFingerprinter has set, or nil.
func (s *Settler) Fingerprinter() Fingerprinter { return s.fingerprinter }

// awaitsCodec reports that a run can be repeated until its codec is available. A call that may have made its request
// cannot, because only its attempts limit the requests.
func (d *Delivery) awaitsCodec(err error) bool {
	return errors.Is(err, txn.ErrCodecUnavailable) && (d.call == nil || !d.call.Result().Failed)
}
