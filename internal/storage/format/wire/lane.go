package wire

import "github.com/sekali-mq/sekali/middleware/inbox/driver"

// WholeQueue is the lane of all messages of a queue. It says nothing about a message, so no claim or log has it.
const WholeQueue = "(whole queue)"

// StoredLabel returns the form in which a claim keeps a lane or a type: the text itself, or its hash if it is longer than
// a key may be, or is no plain text. Unlike StoredKey, it leaves its own results as they are.
func StoredLabel(text string) string {
	if len(text) <= driver.MaxKeyBytes && PlainText(text) {
		return text
	}
	return hashOf(text)
}
