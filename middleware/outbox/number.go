package outbox

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/inbound"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/internal/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const numbersTable = "sekali_outbox_numbers"

// counter names the counter that numbers a message, or returns "". It removes from metadata the number that a copy has
// of the incoming message, and also the group if the copy cannot get a number of its own. given is the metadata that
// the message was published with, and event its event_id.
func (p publication) counter(
	cause context.Context, given message.Metadata, metadata url.Values, event string, scheduled bool,
) (string, error) {
	group := metadata.Get(wire.HeaderGroup)
	stream := cmp.Or(metadata.Get(wire.HeaderStream), p.topic)
	metadata.Del(wire.HeaderStream)

	number := metadata.Get(wire.HeaderNumber)
	copied := number != "" && number == letter.Incoming(cause, wire.HeaderNumber) &&
		letter.Declared(cause, given, wire.HeaderNumber) != number &&
		(metadata.Has(wire.HeaderInherited) || copiesHeaders(cause, given))
	if copied {
		metadata.Del(wire.HeaderNumber)
		metadata.Del(wire.HeaderCounter)
		metadata.Del(wire.HeaderCounted)
	}
	if strings.Trim(group, " \t") == "" {
		return "", nil
	}

	migrated := p.outbox.db.Catalog.Table(numbersTable)
	switch {
	case copied && group == letter.Incoming(cause, wire.HeaderGroup) && (scheduled || !migrated):
		metadata.Del(wire.HeaderGroup)
		return "", nil
	case scheduled:
		return "", inbox.Permanent(fmt.Errorf("publish: a scheduled message to %q would hold up its group: "+
			"remove its header %s, or publish it at once", p.topic, wire.HeaderGroup))
	case number != "" && !copied:
		return "", nil
	case !migrated:
		return "", driver.ConfigErrorf("publish", "there is no table %s to number a group's messages: "+
			"call outbox.Migrate before outbox.Open", numbersTable)
	}

	metadata.Del(wire.HeaderNumber)
	metadata.Set(wire.HeaderCounter, fmt.Sprintf("%s@%.16s", stream, p.outbox.name)) // each database counts by itself
	metadata.Set(wire.HeaderCounted, event)
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%x %x", stream, group))), nil
}

// copiesHeaders reports whether a message took over the headers of the incoming one: it has one that only an outbox or
// a broker writes, or it has them all. Otherwise its sender has chosen its number, even if the two are equal.
func copiesHeaders(cause context.Context, given message.Metadata) bool {
	for name := range given {
		if name == wire.HeaderCounted || wire.Broker(name) {
			return true
		}
	}

	incoming := inbound.From(cause).Metadata
	for name, value := range incoming {
		if given[name] != value {
			return false
		}
	}
	return len(incoming) > 0
}

// number gives rows the next numbers of their counters. These stay locked, so a rollback leaves no gap.
func (p publication) number(rows []*row) error {
	var numbered []*row
	for _, r := range rows {
		if r.counter != "" {
			numbered = append(numbered, r)
		}
	}
	slices.SortStableFunc(numbered, func(a, b *row) int { return cmp.Compare(a.counter, b.counter) }) // against deadlocks

	for _, r := range numbered {
		n, err := p.increment(r.counter)
		if err != nil {
			return fmt.Errorf("number a message to %q: %w", p.topic, err)
		}
		r.metadata += "&" + wire.HeaderNumber + "=" + strconv.FormatInt(n, 10)
	}
	return nil
}

func (p publication) increment(counter string) (n int64, err error) {
	db := p.outbox.db
	table := db.Schema + numbersTable
	query := "INSERT INTO " + table + " AS c (counter, last_number) VALUES (?, 1) " +
		"ON CONFLICT (counter) DO UPDATE SET last_number = c.last_number + 1 RETURNING last_number"

	if db.MySQL() {
		text, args := db.Compose("INSERT INTO "+table+" (counter, last_number) VALUES (?, 1) "+
			"ON DUPLICATE KEY UPDATE last_number = last_number + 1", counter)
		if _, err := p.exec.Exec(p.ctx, text, args...); err != nil {
			return 0, err
		}
		query = "SELECT last_number FROM " + table + " WHERE counter = ?"
	}

	text, args := db.Compose(query, counter)
	err = p.exec.QueryRow(p.ctx, text, args...).Scan(&n)
	return n, err
}
