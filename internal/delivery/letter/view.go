package letter

import (
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ViewOf returns a transport's message as key rules read it. The UUID is its message ID.
func ViewOf(msg *message.Message) inbox.Message { return plainView{msg} }

type plainView struct{ msg *message.Message }

func (v plainView) MessageID() string { return v.msg.UUID }
func (v plainView) Body() []byte      { return v.msg.Payload }

func (v plainView) Header(name string) (any, bool) {
	text, ok := v.msg.Metadata[name]
	return text, ok
}
