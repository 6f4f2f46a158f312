package settle

import (
	"errors"

	"github.com/sekali-mq/sekali/internal/core/txn"
)

// awaitsCodec reports that a run can be repeated until its codec is available. A call that may have made its request
// cannot, because only its attempts limit the requests.
func (d *Delivery) awaitsCodec(err error) bool {
	return errors.Is(err, txn.ErrCodecUnavailable) && (d.call == nil || !d.call.Result().Failed)
}
