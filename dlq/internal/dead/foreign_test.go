package dead

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
)

func TestOtherFrameworksSayWhyAndWhereAMessageDied(t *testing.T) {
	for name, c := range map[string]struct {
		headers message.Metadata
		queue   string
	}{
		"Spring":         {message.Metadata{"x-exception-message": "boom", "x-original-exchange": "", "x-original-routingKey": "q"}, "q"},
		"Spring, routed": {message.Metadata{"x-exception-message": "boom", "x-original-exchange": "e", "x-original-routingKey": "k"}, ""},
		"MassTransit":    {message.Metadata{"MT-Fault-Message": "boom", "MT-Reason": "fault"}, "orders"},
		"NServiceBus":    {message.Metadata{"NServiceBus.ExceptionInfo.Message": "boom", "NServiceBus.FailedQ": "q"}, "q"},
		"Rebus":          {message.Metadata{"rbs2-error-details": "boom\r\n   at Shop.Handle()", "rbs2-source-queue": "q"}, "q"},
	} {
		msg := message.NewMessage("1", nil)
		msg.Metadata = c.headers

		d, err := ReadDeath(msg, "", "orders_error")
		if err != nil || d.Reason != Poisoned || d.Error != "boom" || d.Queue != c.queue {
			t.Errorf("%s: %s %q in %q: %v", name, d.Reason, d.Error, d.Queue, err)
		}
	}
}
