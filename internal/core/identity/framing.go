package identity

import (
	"encoding/binary"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// maxSchemaID is far above the IDs that registries give. A body of AMQP 1.0 or UTF-16 would have a larger one.
const maxSchemaID = 1<<24 - 1

// ExplainFraming adds the likely cause to the failure to read a body, if the body begins with the prefix of a schema
// registry: a zero byte and a schema ID. Nil stays nil.
func ExplainFraming(err error, body []byte) error {
	if err == nil || len(body) < 5 || body[0] != 0 {
		return err
	}

	id := binary.BigEndian.Uint32(body[1:])
	if id == 0 || id > maxSchemaID {
		return err
	}
	if _, notJSON := JSON(body); notJSON == nil { // UTF-32 begins with zeros, too
		return err
	}

	return fmt.Errorf("the body seems to have a schema registry's prefix (schema ID %d), so follow "+
		advice.Manual+"guides/codecs.md#schema-registries: %w", id, err)
}
