package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// foreign is the word for a message whose body is not that of an order.
const foreign = "foreign"

// newOrder returns an order with a note of size bytes that repeats its id.
func newOrder(id, size int) order {
	return order{ID: id, Note: strings.Repeat(fmt.Sprint(id, " "), size)[:size]}
}

// body returns an order as JSON.
func body(id, size int) []byte {
	text, _ := json.Marshal(newOrder(id, size)) // cannot fail
	return text
}

// watchBodies tells the parent of each body that was changed on its way. The whole body of another order shows as
// one lost and one doubled order. Labels are the courier's, and have no note.
func watchBodies(c *fleet.Child, size int) service.MiddlewareFunc {
	return func(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
		var o order
		payload := in.Messages[0].Payload
		own := json.Unmarshal(payload, &o) == nil && bytes.Equal(payload, body(o.ID, size))
		if !own && in.Topic != labels.Name {
			c.Tell(foreign)
		}
		return next(ctx)
	}
}
