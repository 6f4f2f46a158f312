package mill

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"google.golang.org/protobuf/types/known/durationpb"
)

func TestTheErrorsOfStockMarshalersAreRecognised(t *testing.T) {
	for body, c := range map[string]struct {
		marshaler cqrs.CommandEventMarshaler
		into      any
	}{
		`<order>`:        {cqrs.JSONMarshaler{}, new(struct{})},
		`{"N":"1"}`:      {cqrs.JSONMarshaler{}, new(struct{ N int })},
		`{"At":"today"}`: {cqrs.JSONMarshaler{}, new(struct{ At time.Time })},
		"\xff":           {cqrs.ProtoMarshaler{}, new(durationpb.Duration)},
	} {
		err := c.marshaler.Unmarshal(message.NewMessage("1", []byte(body)), c.into)
		if !isMarshalerError(err, []byte(body)) {
			t.Errorf("%q: %T is not recognised", body, err)
		}
		if isMarshalerError(fmt.Errorf("ask the bank: %w", err), []byte(body)) {
			t.Errorf("%q: a handler's error counts as the marshaler's", body)
		}
	}

	if isMarshalerError(errors.New("no stock"), nil) {
		t.Error("a plain error counts as the marshaler's")
	}
}
