package servers

import (
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// sessionTimeout is sarama's default.
const sessionTimeout = 10 * time.Second

// sessions ends those that the fake forgets. Unlike Kafka, it starts no session timer for a member that has died while it
// waited to join. That member would keep its partitions forever.
type sessions struct {
	cluster *kfake.Cluster

	mu       sync.Mutex
	seen     map[string]time.Time // by member
	assigned map[string][]string  // the members of each leader's last assignment
}

func watchSessions(cluster *kfake.Cluster) {
	s := &sessions{cluster: cluster, seen: make(map[string]time.Time), assigned: make(map[string][]string)}
	cluster.ControlKey(int16(kmsg.SyncGroup), s.control)
	cluster.ControlKey(int16(kmsg.Heartbeat), s.control)
}

// control lets a leader join again if one of its members is silent. That rebalance drops the member.
func (s *sessions) control(r kmsg.Request) (_ kmsg.Response, _ error, answered bool) { //nolint:revive // kfake's signature
	s.mu.Lock()
	defer s.mu.Unlock()

	switch r := r.(type) {
	case *kmsg.SyncGroupRequest:
		s.assigned[r.MemberID] = nil
		for _, a := range r.GroupAssignment {
			s.seen[a.MemberID], s.assigned[r.MemberID] = time.Now(), append(s.assigned[r.MemberID], a.MemberID)
		}
	case *kmsg.HeartbeatRequest:
		s.seen[r.MemberID] = time.Now()
		if slices.ContainsFunc(s.assigned[r.MemberID], func(member string) bool { return time.Since(s.seen[member]) > sessionTimeout }) {
			s.cluster.KeepControl()
			return &kmsg.HeartbeatResponse{Version: r.Version, ErrorCode: kerr.RebalanceInProgress.Code}, nil, true
		}
	}

	return nil, nil, false
}
