package kafka

import (
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

// warnOfRewind warns once if another client has set the group's offset below a stored position. The transport's own
// commits may trail after a crash.
func (s *subscription) warnOfRewind(row offsets.Position) {
	c, committed := s.last.group[row.Partition]
	rewound := committed && c.foreign && c.offset < row.Next
	decided := row.Stopped != "" || row.Found != offsets.Found{} // Found stays after an operator's change
	p := s.reading[row.Partition]
	known := p != nil && p.committed == c.offset // as before the first commit after a take-over
	if !rewound || decided || known || !s.warned.First("rewind") {
		return
	}

	s.broker.config.Logger.Warn("the group was rewound, but nothing runs again, because the position is in the "+
		"database: to rebuild a projection, see "+advice.Manual+"operations/kafka.md#rebuild-a-projection",
		"queue", s.queue, "partition", row.Partition, "group_offset", c.offset, "position", row.Next,
		"command", advice.OffsetsSet.With(s.queue).Flags("--to", "oldest", "--rebuild", "--dry-run").String())
}
