package positions

import (
	"context"
	"fmt"
	"path"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Subject is a consumer with its servers.
type Subject struct {
	// System has the dead letters, and the cluster of the new positions as its Transport.
	System   *system.System
	Database system.Database
	Consumer inbox.Consumer
	// Original is the cluster of the stored positions, for the target Mirror.
	Original offsets.Log
}

// Move is the change of one partition's position.
type Move struct {
	Counts

	From, To offsets.Position
}

func (m Move) String() string {
	return fmt.Sprintf("partition %d of topic %q, offset %d -> %d: %d run again, %d passed",
		m.To.Partition, m.To.Topic, m.From.Next, m.To.Next, m.Repeated, m.Passed)
}

// Plan is what a Request would change.
type Plan struct {
	Request Request
	Facts   Facts
	Moves   []Move

	subject              Subject
	broker, queue, topic string
}

// NewPlan changes nothing. It returns a system.RefusalError if the target does not exist.
func NewPlan(ctx context.Context, s Subject, r Request) (*Plan, error) {
	p := &Plan{Request: r, subject: s, Facts: Facts{Database: s.Database.Name, Consumer: s.Consumer}}
	queue := wire.ParseQueueID(s.Consumer.Queue)
	p.broker = queue.Host
	p.queue = queue.Name
	p.topic = strings.TrimSuffix(p.queue, path.Ext(p.queue)) // the service follows the last dot

	found, err := p.survey(ctx)
	if err != nil {
		return nil, err
	}

	records := &reader{database: s.Database, consumer: s.Consumer.Name}
	if !r.Rebuild {
		records.rule = ruleOf(s.Consumer)
	}
	p.Facts.Deployed = true
	for _, row := range found.rows {
		move, err := p.planMove(ctx, records, found, row)
		if records.err != nil {
			return nil, records.err
		}
		if err != nil {
			return nil, err
		}
		p.addMove(move)
	}

	return p, p.readState(ctx)
}

func (p *Plan) planMove(ctx context.Context, records *reader, s survey, row offsets.Position) (Move, error) {
	judged, err := s.judge(ctx, row)
	if err != nil {
		return Move{}, err
	}

	n := row.Partition
	log := records.open(ctx, s.target.log, p.topic, n, s.target.found(n, s.target.copied))
	if p.Request.To == Mirror {
		original := records.open(ctx, s.original.log, row.Topic, n, s.original.found(n, s.original.own))
		return p.planMirror(row, judged, original, log)
	}

	if p.Request.To == Group && len(s.target.copied) == 0 {
		return Move{}, system.Refusef("the group has no offsets for topic %q: check the URL's parameter group, "+
			"or give --mirror-of", p.topic)
	}
	moves := row.Topic != p.topic || offsets.OtherTopic(row.TopicID, log.TopicID)
	next := p.Request.offset(row, log, moves)
	if next > log.End {
		return Move{}, system.Refusef("partition %d ends at offset %d, before the group's offset %d: "+
			"wait until the mirror has caught up", n, log.End, next)
	}

	move := Move{From: row, To: row.SetInCopy(next, log.Found)}
	belowGroup := judged.Stopped == offsets.GroupAhead && next < judged.Found.Group
	if belowGroup || moves && row.Stopped == offsets.GroupAhead {
		p.Facts.BehindGroup = true
	}
	if !moves {
		move.To = row.Set(next, log.Found)
	}
	p.Facts.Moves = p.Facts.Moves || moves

	switch {
	case p.Request.Rebuild:
		move.To.Settled = nil
		move.Counts = countRebuild(log, next)
	case moves && !s.keepsOffsets():
		move.Counts = countInCopy(row, log, next)
	default:
		move.Counts = countWithin(row, log, next)
	}

	return move, nil
}

// offset returns a partition's new position. moves says that the row belongs to another log.
func (r Request) offset(row offsets.Position, log partition, moves bool) int64 {
	switch {
	case r.To == Oldest:
		return log.Start
	case r.To == Newest:
		return log.End
	case r.To == Time:
		return log.seek(r.At)
	case log.Group < 0 && !moves:
		return max(row.Next, log.Start)
	}

	return max(log.Group, log.Start)
}

func (p *Plan) planMirror(row, judged offsets.Position, original, mirror partition) (Move, error) {
	if row.TopicID != "" && row.TopicID == mirror.TopicID {
		return Move{}, system.Refusef("the positions belong to this cluster already: " +
			"give the new cluster as --broker, and the old cluster as --mirror-of")
	}
	switch judged.Stopped {
	case "":
	case offsets.GroupAhead:
		p.Facts.BehindGroup = true
	default:
		return Move{}, system.Refusef("in the cluster of --mirror-of, %s: check its URL, and see %s",
			judged.Problem(), advice.OffsetsList)
	}

	t := translate(row, original, mirror)
	if t.missing > 0 {
		return Move{}, system.Refusef("partition %d of the mirror lacks %s: wait until it has caught up. If it has "+
			"changed or compacted them, give --to group", row.Partition, advice.Plural(t.missing, "finished record"))
	}
	p.Facts.Moves = true

	move := Move{Counts: t.Counts, From: row, To: row.SetInCopy(t.next, mirror.Found)}
	move.To.Settled = t.settled

	return move, nil
}

func (p *Plan) addMove(m Move) {
	if m.From.Queue != p.queue {
		m.To.Queue = p.queue
		m.To.Topic = p.topic
		m.To.Version = 0
	}
	p.Moves = append(p.Moves, m)
	p.Facts.add(m.Counts)

	if m.From.Stopped != offsets.Recreated || m.From.Found.TopicID != m.To.TopicID {
		p.Facts.Deployed = false
	}
	rule := p.subject.Consumer.KeyRule
	onlyOffset := strings.Contains(rule, wire.RecordOffset) && !strings.Contains(rule, wire.RecordTime)
	if p.Facts.Moves && onlyOffset && m.To.Next < m.From.Next {
		p.Facts.ReusesKeys = true
	}
}
