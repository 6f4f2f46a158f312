package tablequeue

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// storeBytes limits the followers that are stored with a message.
const storeBytes = 1 << 20

// store moves a message of the broker to the table if it must not run now, and reports whether it has.
func (m *merger) store(ctx context.Context, msg *message.Message, d broker.Delivery) (stored bool, err error) {
	u := m.lanes
	if letter.ReturnsOf(msg.Context()).NeedsStoring {
		err = m.storeReturned(ctx, msg)
		return err == nil, err
	}

	behind, err := m.awaitLane(ctx, msg, d)
	if !behind || err != nil {
		return false, err
	}

	return u.storeBehind(ctx, msg, d, m.storeLimit)
}

// awaitLane reports whether the lane of a message may have rows. If it has, the message first waits in the waitingRoom.
func (m *merger) awaitLane(ctx context.Context, msg *message.Message, d broker.Delivery) (mayHaveRows bool, err error) {
	u := m.lanes
	row := queued.Row{Message: msg, Lane: d.Lane}
	if maybe, err := u.lanes.mayHave(ctx, u.Queue, row, d.Received); !maybe || err != nil {
		return false, err
	}

	place, canYield := pump.PlaceOf(msg)
	deadline := d.Received.Add(longestWait)
	if m.room == nil || !canYield || !time.Now().Before(deadline) {
		return true, nil
	}
	if u.IsEmpty(ctx, row.LaneID()) {
		return false, nil
	}

	place.Yield(func() { m.room.wait(ctx, row.LaneID(), place, deadline) })

	return true, ctx.Err()
}

// storeBehind stores a message of the broker if earlier messages of its lane are in the table. The same transaction takes
// up to limit-1 later messages of the lane that the transport has fetched, so a busy lane does not hold up the others.
func (u *queue) storeBehind(ctx context.Context, msg *message.Message, d broker.Delivery, limit int) (bool, error) {
	lane := queued.Row{Message: msg, Lane: d.Lane}.LaneID()
	pace := u.paces.take(lane)
	room, err := u.awaitRoom(ctx, lane, &pace)
	if room == 0 || err != nil {
		return false, err
	}

	row, err := u.rowOf(msg)
	if err != nil {
		return false, err
	}

	followers := pump.FollowersOf(msg, min(room, limit)-1)
	rows := u.rowsOf(row, followers.Messages, func(_ *message.Message, r queued.Row) bool { return r.LaneID() == lane })

	// If a shutdown interrupted the commit, the messages could be both stored and delivered again.
	lasting, cancel := linger.Context(ctx, lastWrite)
	defer cancel()
	stored, err := u.withTypes().PutBehind(lasting, rows...)
	u.writes.Add(int64(len(rows)))
	if !stored {
		followers.Settle(0)
		return false, err
	}

	if pace.passes {
		u.signal()
	}
	followers.Settle(len(rows) - 1)
	pace.spend(len(rows))
	u.paces.put(lane, pace)

	return true, nil
}

// rowsOf returns the row of a message, and the rows of as many followers as can be stored with it.
func (u *queue) rowsOf(first queued.Row, followers []*message.Message, belongs func(*message.Message, queued.Row) bool) []queued.Row {
	rows := []queued.Row{first}

	size := 0
	for _, msg := range followers {
		row, err := u.rowOf(msg)
		if err != nil {
			break
		}
		size += queued.SizeOf(row)
		if size > storeBytes || !belongs(msg, row) {
			break
		}
		rows = append(rows, row)
	}

	return rows
}

// rowOf fails only if the codec is unavailable. It then returns the row without its key.
func (u *queue) rowOf(msg *message.Message) (queued.Row, error) {
	key, err := keyOf(u.consumer.Load().Key, msg)

	d, _ := broker.DeliveryOf(msg.Context())
	row := queued.Row{Message: msg.Copy()}
	route := row.Message.Metadata
	if received, ok := inbound.AMQPOf(msg.Context()); ok && u.typed {
		route[wire.HeaderQueue], route[wire.HeaderExchange], route[wire.HeaderRoutingKey] = received.Origin()
		row = typedRow(u.name, row.Message, received)
	} else {
		route[wire.HeaderQueue] = d.Queue
		route[wire.HeaderRoutingKey] = d.Route
	}
	row.Lane = u.laneOf(msg)
	row.Key = key

	return row, err
}
