package procedure

import (
	"cmp"
	"context"
	"hash/maphash"
	"maps"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// The queue of a restored consumer may still have events that a restored handler published in the lost period. If the
// repeated work has published such an original under another ID, the consumer has handled that, and must not get both.

// originals returns the test for the events that a restored handler has published before the restore.
func (r *recoverer) originals(ctx context.Context) (func(message.Metadata) bool, error) {
	consumers, _, err := r.consumers(ctx)
	if err != nil {
		return nil, err
	}
	var handlers []string
	for _, c := range consumers {
		handlers = append(handlers, c.Names...)
	}

	return func(header message.Metadata) bool {
		first, dated := wire.ParseFirstTime(header[wire.HeaderFirstTime])
		return dated && !first.After(r.lostAt()) && header[wire.HeaderRepeated] == "" &&
			slices.Contains(handlers, header[wire.HeaderCauseConsumer])
	}, nil
}

// lostEvents returns the test for the originals that no restored database has now.
func (r *recoverer) lostEvents(ctx context.Context) (func(message.Metadata) bool, error) {
	isOriginal, err := r.originals(ctx)
	known, seed := make(map[uint64]bool), maphash.MakeSeed()
	add := func(page []recovery.Sent) error {
		for _, m := range page {
			known[maphash.String(seed, m.Message.Metadata["event_id"])] = true
		}
		return nil
	}
	for _, producer := range r.sites {
		for _, rows := range producer.store.Published() {
			err = cmp.Or(err, producer.eachPage(ctx, rows, &recovery.SentFilter{Topics: topicsOf(r.sites)}, add))
		}
	}

	return func(header message.Metadata) bool {
		return isOriginal(header) && !known[maphash.String(seed, header["event_id"])]
	}, err
}

// withholdOriginals sets aside the deferred originals that no restored database has published again.
func (r *recoverer) withholdOriginals(ctx context.Context) error {
	isOriginal, err := r.originals(ctx)
	if err != nil {
		return err
	}

	for _, d := range r.consuming() {
		views, err := d.store.DeferredViews(ctx)
		if err != nil {
			return d.failed(err)
		}
		for _, view := range views {
			_, unknown, err := r.sortByKnown(ctx, d, view.Store, isOriginal)
			if err == nil {
				err = d.failed(view.Withhold(ctx, unknown))
			}
			if err != nil {
				return err
			}
		}
	}

	return nil
}

// releaseOriginals sends the originals that have been published again since, as by a timer, and reports the others. It
// returns whether there are any.
func (r *recoverer) releaseOriginals(ctx context.Context) (undecided bool, err error) {
	for _, d := range r.withConsumers() {
		known, unknown, err := r.sortByKnown(ctx, d, d.store.WithheldDeferred(), func(message.Metadata) bool { return true })
		if err == nil {
			err = d.failed(d.store.SendWithheld(ctx, known))
		}
		if err != nil {
			return false, err
		}

		if len(unknown) > 0 {
			undecided = true
			r.reportf(Left, "%s withholds %s of the lost period, which its queues still had. Its consumers may have "+
				"handled them under other IDs. %s", d.Name, advice.Plural(len(unknown), "event"), howToDecide(d.Name))
		}
	}

	return undecided, nil
}

// sortByKnown returns the rising ids of the chosen rows of a view, by whether a restored database has published their events.
func (r *recoverer) sortByKnown(
	ctx context.Context, d *restored, view *recovery.Store, chosen func(message.Metadata) bool,
) (known, unknown []int64, err error) {
	ids := make(map[string][]int64) // by event
	err = d.eachPage(ctx, view, new(recovery.SentFilter), func(page []recovery.Sent) error {
		for _, m := range page {
			if event := m.Message.Metadata["event_id"]; chosen(m.Message.Metadata) {
				ids[event] = append(ids[event], m.ID)
			}
		}
		return nil
	})

	strike := func(page []recovery.Sent) error {
		for _, m := range page {
			event := m.Message.Metadata["event_id"]
			known = append(known, ids[event]...)
			delete(ids, event)
		}
		return nil
	}
	for _, producer := range r.sites {
		for _, rows := range producer.store.Published() {
			if err == nil && len(ids) > 0 {
				err = producer.eachPage(ctx, rows, &recovery.SentFilter{Topics: d.topics}, strike)
			}
		}
	}

	unknown = slices.Concat(slices.Collect(maps.Values(ids))...)
	slices.Sort(known)
	slices.Sort(unknown)

	return known, unknown, err
}

func howToDecide(database string) advice.Text {
	return advice.Textf("See them with %s, send the new ones with %s, and delete the others with %s",
		advice.OutboxList.In(database), advice.OutboxRetry.In(database).With("ID"), advice.OutboxDiscard.In(database).With("ID").Why())
}
