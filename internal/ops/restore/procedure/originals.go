package procedure

import (
	"context"
	"hash/maphash"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// An original is an event that a restored handler published before the restore. The queue of a restored consumer may
// still have one. If the repeated work has published it under another ID, the consumer has handled that repeat, and must
// not get the original, too. If the repeat has the same ID, the original is a harmless duplicate.

// headerTest chooses messages by their headers.
type headerTest func(message.Metadata) bool

// isOriginal reports whether one of the handlers has published an event before a restore.
func isOriginal(header message.Metadata, handlers []string, restoredAt time.Time) bool {
	first, dated := wire.ParseFirstTime(header[wire.HeaderFirstTime])
	beforeRestore := dated && !first.After(restoredAt) && header[wire.HeaderRepeated] == ""

	return beforeRestore && slices.Contains(handlers, header[wire.HeaderCauseConsumer])
}

// originalTest returns isOriginal for the restored consumers.
func originalTest(ctx context.Context, in incident) (headerTest, error) {
	consumers, err := in.restoredConsumers(ctx)
	if err != nil {
		return nil, err
	}

	var handlers []string
	for _, c := range consumers {
		handlers = append(handlers, c.Names...)
	}
	restoredAt := in.restored.lastRestore()

	return func(header message.Metadata) bool { return isOriginal(header, handlers, restoredAt) }, nil
}

// lostEventTest returns a test for the originals whose IDs no restored database has now.
func lostEventTest(ctx context.Context, in incident) (headerTest, error) {
	original, err := originalTest(ctx, in)
	if err != nil {
		return nil, err
	}

	known := make(map[uint64]bool)
	seed := maphash.MakeSeed()
	add := func(page []recovery.Sent) error {
		for _, m := range page {
			known[maphash.String(seed, m.Message.Metadata["event_id"])] = true
		}
		return nil
	}
	for _, producer := range in.restored {
		for _, rows := range producer.store.Published() {
			if err := producer.eachPage(ctx, rows, &recovery.SentFilter{Topics: in.restored.topics()}, add); err != nil {
				return nil, err
			}
		}
	}

	return func(header message.Metadata) bool {
		return original(header) && !known[maphash.String(seed, header["event_id"])]
	}, nil
}

// withholdOriginals sets aside the deferred originals that no restored database has published again under their IDs.
func withholdOriginals(ctx context.Context, in incident) error {
	original, err := originalTest(ctx, in)
	if err != nil {
		return err
	}

	for _, d := range in.restored.replaying() {
		views, err := d.store.DeferredViews(ctx)
		if err != nil {
			return d.failed(err)
		}
		for _, view := range views {
			_, unknown, err := splitByKnownID(ctx, in.restored, d, view.Store, original)
			if err != nil {
				return err
			}
			if err := view.Withhold(ctx, unknown); err != nil {
				return d.failed(err)
			}
		}
	}

	return nil
}

// releaseOriginals sends a database's withheld originals that have been published again under their IDs since, as by a
// timer. It returns how many stay withheld.
func releaseOriginals(ctx context.Context, restored databases, d *database) (int, error) {
	all := func(message.Metadata) bool { return true }
	known, unknown, err := splitByKnownID(ctx, restored, d, d.store.WithheldDeferred(), all)
	if err != nil {
		return 0, err
	}

	return len(unknown), d.failed(d.store.SendWithheld(ctx, known))
}

// splitByKnownID divides the chosen rows of a view of d by whether a restored database has an event with their event ID.
// It returns the IDs of the rows, rising.
func splitByKnownID(
	ctx context.Context, restored databases, d *database, view *recovery.Store, chosen headerTest,
) (known, unknown []int64, err error) {
	rowsOf := make(map[string][]int64) // by event ID, until that is found
	err = d.eachPage(ctx, view, new(recovery.SentFilter), func(page []recovery.Sent) error {
		for _, m := range page {
			if chosen(m.Message.Metadata) {
				event := m.Message.Metadata["event_id"]
				rowsOf[event] = append(rowsOf[event], m.ID)
			}
		}
		return nil
	})
	if err != nil {
		return nil, nil, err
	}

	markKnown := func(page []recovery.Sent) error {
		for _, m := range page {
			event := m.Message.Metadata["event_id"]
			known = append(known, rowsOf[event]...)
			delete(rowsOf, event)
		}
		return nil
	}
	for _, producer := range restored {
		for _, rows := range producer.store.Published() {
			if len(rowsOf) == 0 {
				break
			}
			if err := producer.eachPage(ctx, rows, &recovery.SentFilter{Topics: d.topics}, markKnown); err != nil {
				return nil, nil, err
			}
		}
	}

	for _, rows := range rowsOf {
		unknown = append(unknown, rows...)
	}
	slices.Sort(known)
	slices.Sort(unknown)

	return known, unknown, nil
}
