package redrive

// IDs are in the order of collection, in which collectors that run side by side can swap neighbours. A redrive restores
// the order in which the letters of a lane were consumed.

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// neighbours is how far beyond a batch a run looks for letters that must be sent first.
const neighbours = 200

// lane has the letters whose positions can be compared. Its key is empty if the broker has named no group.
type lane struct{ queue, partition, key string }

// place says where a letter's message was in its queue.
type place struct {
	lane     lane
	position int64 // the offset of a record, or else the time of the first failure
}

func placeOf(l *dead.Letter, m *dead.Message) place {
	p := place{lane: lane{queue: l.Queue, partition: dead.Header(m, wire.RecordPartition), key: wire.LaneOf(m.Headers)}}

	var err error
	p.position, err = strconv.ParseInt(dead.Header(m, wire.RecordOffset), 10, 64)
	if err != nil {
		p.position = dead.FailedSince(l).UnixMicro()
	}

	return p
}

// sortLanes sorts the items of each lane among themselves.
func sortLanes(items []*item, messages map[int64]*dead.Message) {
	places := make(map[*item]place, len(items))
	lanes := make(map[lane][]*item)
	for _, it := range items {
		p := placeOf(it.Letter, messages[it.ID])
		places[it] = p
		lanes[p.lane] = append(lanes[p.lane], it)
	}
	for _, same := range lanes {
		slices.SortStableFunc(same, func(a, b *item) int { return cmp.Compare(places[a].position, places[b].position) })
	}

	for i, it := range items {
		l := places[it].lane
		items[i] = lanes[l][0]
		lanes[l] = lanes[l][1:]
	}
}

// readBatch reads size letters, and up to extra further ones if the batch would otherwise pass an earlier letter of one of
// its keys. where ends before the LIMIT.
func (l *Sender) readBatch(ctx context.Context, p store.Part, where string, args []any, size, extra int) ([]*dead.Letter, bool, error) {
	page, err := l.Page(ctx, p, where+" LIMIT "+strconv.Itoa(size), args)
	if err == nil && len(page) == size && extra > 0 {
		page, err = l.Page(ctx, store.WithHeaders, where+" LIMIT "+strconv.Itoa(size+extra), args)
		size = sizeInOrder(page, size)
		page = page[:min(size, len(page))]
	}
	page, more := Fit(page, size)

	return page, more, err
}

// sizeInOrder raises size until no letter behind the batch comes before a letter of its key inside the batch.
func sizeInOrder(page []*dead.Letter, size int) int {
	places := make([]place, len(page))
	for i, l := range page {
		places[i] = placeOf(l, l.Message)
	}

	for i := 0; i < min(size, len(page)); i++ {
		inside := places[i]
		for j := size; j < len(page) && inside.lane.key != ""; j++ {
			if places[j].lane == inside.lane && places[j].position < inside.position {
				size = j + 1
			}
		}
	}

	return size
}
