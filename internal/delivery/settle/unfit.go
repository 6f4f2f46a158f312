package settle

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// isUnfit reports whether a run failed because the message does not fit the consumer, see letter.Unfit.
//
// A handler that decodes the body itself does not mark its error. There, a declared type or a body that is no JSON shows it.
func (d *Delivery) isUnfit(err error) bool {
	if letter.IsUnfit(err) || len(d.misread(err)) > 0 {
		return true
	}

	_, isSyntaxError := errors.AsType[*json.SyntaxError](err)
	_, isSyntaxErrorOfV2 := errors.AsType[*jsontext.SyntacticError](err)
	return (isSyntaxError || isSyntaxErrorOfV2) && !json.Valid(d.message.Body()) // the error may also be about the response of another service
}
