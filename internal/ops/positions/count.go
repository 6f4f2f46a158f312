package positions

import "github.com/sekali-mq/sekali/internal/delivery/tables/offsets"

// lookBack is how many offsets below a copied group's offset are searched for a claim.
const lookBack = 1000

func (c *Counts) add(more Counts) {
	c.Duplicates += more.Duplicates
	c.Repeated += more.Repeated
	c.Passed += more.Passed
}

// reread counts a finished record that is delivered again.
func (c *Counts) reread(r record) {
	if r.claimed {
		c.Duplicates++
	} else {
		c.Repeated++
	}
}

// countWithin counts for a new position in the row's own log.
func countWithin(row offsets.Position, log partition, next int64) Counts {
	var c Counts
	if next >= row.Next {
		c.Passed = max(0, log.Start-row.Next)
		for r := range log.records(row.Next, next) {
			if !r.claimed && !r.finishedAt(row) {
				c.Passed++
			}
		}

		return c
	}

	until := row.Next
	if row.Settled != nil {
		until = max(until, row.Settled.Until)
	}
	for r := range log.records(next, until) {
		if r.finishedAt(row) {
			c.reread(r)
		}
	}

	return c
}

// countRebuild counts the records that run once all claims are gone.
func countRebuild(log partition, next int64) Counts {
	c := Counts{Passed: next}
	for range log.records(next, log.End) {
		c.Repeated++
	}

	return c
}

// countInCopy counts for a position in a copy with other offsets. Claims and timestamps are the only evidence there.
func countInCopy(row offsets.Position, log partition, next int64) Counts {
	var c Counts
	for r := range log.records(min(next, log.Group)-lookBack, next) {
		switch {
		case !r.claimed || r.byOffset:
			c.Passed++
		case r.Offset < log.Group: // the database has come as far as the group says
			c.Passed = 0
		}
	}

	var newer int64 // records since the last claim that look unread by their timestamps
	for r := range log.records(next, log.End) {
		switch {
		case r.claimed && r.byOffset: // the claim may be another record's
			c.Passed++
		case r.claimed:
			c.Duplicates++
			c.Repeated += newer
			newer = 0
		case r.Time.After(row.Updated):
			newer++
		default:
			c.Repeated++
		}
	}

	return c
}
