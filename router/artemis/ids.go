package artemis

import (
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"github.com/Azure/go-amqp"
	"github.com/google/uuid"
)

// typedID begins the text of an ID that is no string on the wire, as in the AMQP JMS mapping.
const typedID = "ID:AMQP_"

// idText returns a message ID or correlation ID as text, from which idValue restores the type.
func idText(id any) string {
	switch id := id.(type) {
	case string:
		if strings.HasPrefix(id, typedID) {
			return typedID + "STRING:" + id
		}
		return id
	case amqp.UUID:
		return typedID + "UUID:" + id.String()
	case uint64:
		return typedID + "ULONG:" + strconv.FormatUint(id, 10)
	case []byte:
		return fmt.Sprintf("%sBINARY:%X", typedID, id)
	case nil:
		return ""
	}

	return fmt.Sprint(id)
}

func idValue(text string) any {
	rest, typed := strings.CutPrefix(text, typedID)
	if !typed {
		return text
	}

	var id any
	switch kind, value, _ := strings.Cut(rest, ":"); kind {
	case "STRING":
		id = value
	case "UUID":
		parsed, _ := uuid.Parse(value)
		id = amqp.UUID(parsed)
	case "ULONG":
		id, _ = strconv.ParseUint(value, 10, 64)
	case "BINARY":
		id, _ = hex.DecodeString(value)
	}
	if idText(id) != text {
		return text
	}

	return id
}

// messageID returns the ID of an event. A Core client sees the same JMSMessageID in each copy only if it is a UUID.
func messageID(text string) any {
	if text == "" {
		return nil
	}

	id, err := uuid.Parse(text)
	if err != nil {
		id = uuid.NewSHA1(uuid.Nil, []byte(text))
	}

	return amqp.UUID(id)
}
