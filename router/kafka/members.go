package kafka

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// removalTimeout is short, because a shutdown waits for it if Kafka is unavailable.
const removalTimeout = time.Second

// groupMember is what Kafka tells about one member of a group.
type groupMember struct {
	clientID string
	topics   []string
	// joining says that the group rebalances, during which Kafka tells only the client ID.
	joining bool
	// alien says that no release of this transport joins as the member has.
	alien bool
}

func (m groupMember) reads(topic string) bool { return slices.Contains(m.topics, topic) }

// hasDefaultID proves that the member is this transport. Another ID proves nothing, because users can set their own.
func (m groupMember) hasDefaultID() bool { return strings.HasPrefix(m.clientID, "sekali-") }

// removeMember leaves a group for a member whose own client could not. That client waits for the answer to its join,
// which takes until the session of a killed member ends. The abandoned member would then hold up the group for one more
// session timeout. That is also all that a failure here costs.
func (b *transport) removeMember(group, memberID string) {
	if memberID == "" {
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), removalTimeout)
	defer cancel()
	c, err := b.shared.Get(ctx)
	if err != nil {
		return
	}

	request := kmsg.NewPtrLeaveGroupRequest()
	request.Group = group
	request.MemberID = memberID
	request.Members = []kmsg.LeaveGroupRequestMember{{MemberID: memberID}}
	_, _ = request.RequestWith(ctx, c.client)
}

func countMembers(ctx context.Context, client *kgo.Client, group string) (int, error) {
	members, err := describeMembers(ctx, client, group)
	return len(members), err
}

// countReaders counts each instance once: if several topics share the group, an instance has a member for each. It counts
// all members while none is known to read the topic, as during a rebalance.
func countReaders(ctx context.Context, client *kgo.Client, group, topic string) (int, error) {
	members, err := describeMembers(ctx, client, group)
	readers := 0
	for _, m := range members {
		if m.reads(topic) {
			readers++
		}
	}

	return cmp.Or(readers, len(members)), err
}

// describeMembers knows both of Kafka's group protocols.
func describeMembers(ctx context.Context, client *kgo.Client, group string) ([]groupMember, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	classic, err := (&kmsg.DescribeGroupsRequest{Groups: []string{group}}).RequestWith(ctx, client)
	if err != nil || len(classic.Groups) == 0 {
		return nil, err
	}
	if g := classic.Groups[0]; len(g.Members) > 0 || g.ErrorCode != 0 && g.ErrorCode != kerr.GroupIDNotFound.Code {
		return classicMembers(g), kerr.ErrorForCode(g.ErrorCode)
	}

	modern, err := (&kmsg.ConsumerGroupDescribeRequest{Groups: []string{group}}).RequestWith(ctx, client)
	if err != nil || len(modern.Groups) == 0 { // older clusters lack the request, and such groups
		return nil, ctx.Err()
	}
	optedIn, _ := client.OptValue(kgo.ServerSideBalancer).(bool)

	return modernMembers(modern.Groups[0], optedIn), nil
}

func classicMembers(g kmsg.DescribeGroupsResponseGroup) (all []groupMember) {
	for _, described := range g.Members {
		var joined kmsg.ConsumerMemberMetadata
		_ = joined.ReadFrom(described.ProtocolMetadata) // some clients omit the last fields of their version

		m := groupMember{clientID: described.ClientID, topics: joined.Topics, joining: len(described.ProtocolMetadata) == 0}
		sameAssignor := g.Protocol == kgo.CooperativeStickyBalancer().ProtocolName() && listsPartitions(joined.UserData)
		m.alien = !m.joining && !sameAssignor
		all = append(all, m)
	}

	return all
}

// listsPartitions reports whether a member's user data begins with a list, as franz-go's does. Java's assignor of the
// same name sends only the generation, which is never 0.
func listsPartitions(userData []byte) bool {
	const emptyList = "\x00\x00\x00\x00"
	return len(userData) > len(emptyList) || string(userData) == emptyList
}

// modernMembers lists a group of the new consumer protocol. optedIn says that Config.ClientOptions has chosen it, too.
func modernMembers(g kmsg.ConsumerGroupDescribeResponseGroup, optedIn bool) (all []groupMember) {
	const newProtocol = 1

	for _, described := range g.Members {
		m := groupMember{clientID: described.ClientID, topics: described.SubscribedTopics}
		m.alien = described.MemberType == newProtocol && !optedIn
		for _, t := range slices.Concat(described.Assignment.TopicPartitions, described.TargetAssignment.TopicPartitions) {
			m.topics = append(m.topics, t.Topic) // a pattern names no topics
		}
		all = append(all, m)
	}

	return all
}
