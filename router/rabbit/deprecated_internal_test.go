package rabbit

import (
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestDeprecatedIntervalsTakeEffect(t *testing.T) {
	conn, err := NewConnection(testkit.NewVirtualHost(t), ConnectionConfig{Heartbeat: 7 * time.Second, ReconnectMin: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	raw, err := conn.dial(t.Context(), Publish)
	if err != nil {
		t.Fatal(err)
	}
	defer raw.Close()
	if raw.Config.Heartbeat != 7*time.Second || conn.config.ReconnectMin != time.Second {
		t.Errorf("negotiated heartbeat %s, first wait %s", raw.Config.Heartbeat, conn.config.ReconnectMin)
	}

	sub, err := NewSubscriber(conn, SubscriberConfig{RequeueMin: time.Second, RequeueMax: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	defer sub.Close()
	for nacks, most := range map[int64]time.Duration{0: time.Second, 9: 512 * time.Second, 1000: time.Hour} {
		wait := requeueAfter(&letter.Delivery{Redelivered: true}, nacks, sub.config.RequeueDelay, sub.config.RequeueMax)
		if wait < most/2 || wait > most {
			t.Errorf("after %d nacks: %s, want up to %s", nacks, wait, most)
		}
	}
}

func TestDeprecatedDelaysReplaceTheSteps(t *testing.T) {
	c := HandleConfig{Queue: "orders", Letters: &Publisher{}, Delays: []time.Duration{time.Hour}, PublishTimeout: time.Minute}
	if _, _, err := c.withDefaults(); err == nil {
		t.Error("Delays without a Delayer were accepted")
	}

	c.Delayer = &Delayer{steps: DefaultRetrySteps()}
	got, policy, err := c.withDefaults()
	if err != nil || !slices.Equal(policy.Delays, c.Delays) || got.PublishTimeout != time.Minute {
		t.Errorf("delays %v, timeout %s, %v", policy.Delays, got.PublishTimeout, err)
	}
}
