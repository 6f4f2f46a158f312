//go:build long

package jms_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
)

func TestKilledActiveMQKeepsOnlyPersistentMessages(t *testing.T) {
	t.Parallel()
	server := testkit.Start(t, "activemq")
	java := jms.New(t, server.OpenWireURL())
	ids := java.SendAll("queue://kept", []jms.Message{{Kind: jms.Empty, NonPersistent: true}, {Kind: jms.Empty}})

	for _, end := range []func(){server.Kill, server.Stop} {
		end()
		server.Start()
		if kept := java.Browse("queue://kept", "", time.Minute); len(kept) != 1 || kept[0].ID != ids[1] {
			t.Errorf("kept %+v, want %s", kept, ids[1])
		}
	}
}

func TestOnlyAStockActiveMQLacksStatistics(t *testing.T) {
	t.Parallel()
	for url, stock := range map[string]bool{
		testkit.ActiveMQOpenWireURL(t): false, testkit.StartStockActiveMQ(t).OpenWireURL(): true,
	} {
		java, replies := jms.New(t, url), "queue://"+testkit.Name(t)
		java.Send("queue://ActiveMQ.Statistics.Broker", jms.Message{Kind: jms.Empty, ReplyTo: replies})

		// The plug-in takes the question out; without it, that is an ordinary message.
		if left := java.Browse("queue://ActiveMQ.Statistics.Broker", "JMSReplyTo = '"+replies+"'", 0); stock != (len(left) == 1) {
			t.Errorf("stock is %t, and %d questions are left", stock, len(left))
		}
	}
}
