package groups

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// outboxCopy is another database whose outbox has the producer's random name, as copies of one template do. The name
// of a counter cannot tell the two apart, so the rows of their counters must.
type outboxCopy struct {
	system.Database

	box numbering.Outbox
}

// streamUse is what the producer and its copies show about one stream.
type streamUse struct {
	own, foreign bool   // it has a group of the producer, and a group of a copy
	behind       bool   // a consumer is ahead of the producer
	rival        string // a copy that numbers one of the producer's groups, too
}

// findCopies opens the outboxes that have the producer's name.
func (a *advance) findCopies(ctx context.Context, producer system.Database) error {
	for _, d := range a.Databases {
		link := d.Link
		if link == nil || link.Database != a.database || link.Pool == producer.Link.Pool {
			continue
		}

		box, err := numbering.OpenOutbox(ctx, link.Pool)
		if err != nil {
			return d.Unreachable(system.PartOutbox, err)
		}
		a.copies = append(a.copies, outboxCopy{d, box})
	}

	return nil
}

// dropForeign removes the pending counters that only a copy has. own has the producer's last numbers, by key.
func (a *advance) dropForeign(ctx context.Context, own map[string]int64) error {
	for key, n := range a.pending {
		use := a.pendingUse[key]
		use.behind = use.behind || own[key] < n
	}

	for _, other := range a.copies {
		theirs, err := other.box.Last(ctx, slices.Collect(maps.Keys(a.pending)))
		if err != nil {
			return other.Unreachable(system.PartOutbox, err)
		}
		for key, n := range theirs {
			switch last, exists := own[key]; {
			case !exists:
				a.pendingUse[key].foreign = true
				delete(a.pending, key)
			case last != n: // one database that is given twice has equal numbers
				a.pendingUse[key].rival = other.Name
			}
		}
	}

	for key := range a.pending {
		a.pendingUse[key].own = true
	}

	return nil
}

// owns reports whether a number of the producer was found for a stream.
func (a *advance) owns(stream string) bool { return a.streams[stream] != nil && a.streams[stream].own }

// onlyCopiesOwn reports whether all numbers that were found for a stream come from copies.
func (a *advance) onlyCopiesOwn(stream string) bool {
	return a.streams[stream] != nil && a.streams[stream].foreign && !a.owns(stream)
}

// checkRivals refuses to raise counters to numbers that a copy may have given out.
func (a *advance) checkRivals() error {
	for _, stream := range slices.Sorted(maps.Keys(a.streams)) {
		if use := a.streams[stream]; use.rival != "" && use.behind {
			return system.Refusef("%s and %s are copies of one database and number the same groups of %q, so their "+
				"counters cannot be told apart. Run this again without %s and the databases of its consumers; do not "+
				"change row 0 of sekali_outbox_relay", a.report.Producer, use.rival, stream, use.rival)
		}
	}

	return nil
}
