package kafka

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
)

func TestAnInstanceThatStopsWhileItJoinsLeavesTheGroup(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 1)
	testkit.Must(t, r.start("").stop()) // the queue now has its positions

	// The group waits for this member for longer than the test does.
	alive, kill := context.WithCancel(t.Context())
	kafkakit.Client(t, r.url, kgo.WithContext(alive), kgo.ConsumerGroup(r.group()), kgo.ConsumeTopics(r.topic),
		kgo.ClientID("sekali-killed"), kgo.SessionTimeout(10*time.Minute), kgo.RebalanceTimeout(10*time.Minute))
	testkit.Until(t, "the first member has joined", func() bool { return kafkakit.Members(t, r.client, r.group()) == 1 })
	kill()

	members := func() int {
		n, err := countMembers(t.Context(), r.client, r.group())
		testkit.Must(t, err)
		return n
	}
	joining := r.start("")
	testkit.Until(t, "the second member waits", func() bool { return members() == 2 })
	testkit.Must(t, joining.stop())

	if n := members(); n != 1 {
		t.Errorf("the group has %d members, want only the killed one", n)
	}
}
