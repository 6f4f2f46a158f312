package outbox

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/inbound"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/internal/numbering"
	"github.com/sekali-mq/sekali/internal/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const numbersTable = numbering.Table

// counter returns the counter that numbers a message, if any. It removes from metadata the number that a copy has
// of the incoming message, and also the group if the copy cannot get a number of its own. given is the metadata that
// the message was published with, and event its event_id.
func (p publication) counter(
	cause context.Context, given message.Metadata, metadata url.Values, event string, scheduled bool,
) (none numbering.Counter, _ error) {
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
		return none, nil
	}

	migrated := p.outbox.db.Catalog.Table(numbersTable)
	switch {
	case copied && group == letter.Incoming(cause, wire.HeaderGroup) && (scheduled || !migrated):
		metadata.Del(wire.HeaderGroup)
		return none, nil
	case scheduled:
		return none, inbox.Permanent(fmt.Errorf("publish: a scheduled message to %q would hold up its group: "+
			"remove its header %s, or publish it at once", p.topic, wire.HeaderGroup))
	case number != "" && !copied:
		return none, nil
	case !migrated:
		return none, driver.ConfigErrorf("publish", "there is no table %s to number a group's messages: "+
			"call outbox.Migrate before outbox.Open", numbersTable)
	}

	metadata.Del(wire.HeaderNumber)
	metadata.Set(wire.HeaderCounter, numbering.Name(stream, p.outbox.name))
	metadata.Set(wire.HeaderCounted, event)
	return numbering.CounterOf(stream, group), nil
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
		if r.counter.Key != "" {
			numbered = append(numbered, r)
		}
	}
	slices.SortStableFunc(numbered, func(a, b *row) int { return cmp.Compare(a.counter.Key, b.counter.Key) }) // against deadlocks

	for _, r := range numbered {
		n, err := p.increment(r.counter)
		if err != nil {
			return fmt.Errorf("number a message to %q: %w", p.topic, err)
		}
		r.metadata += "&" + wire.HeaderNumber + "=" + strconv.FormatInt(n, 10)
	}
	return nil
}

func (p publication) increment(c numbering.Counter) (n int64, err error) {
	db := p.outbox.db
	table := db.Schema + numbersTable

	var floor int64
	result, into, args := "last_number", []any{&n}, []any{c.Key}
	if c.Floor != "" {
		result += ", coalesce((SELECT f.last_number FROM " + table + " f WHERE f.counter = ?), 0)"
		into, args = append(into, &floor), append(args, c.Floor)
	}
	query := "INSERT INTO " + table + " AS c (counter, last_number) VALUES (?, 1) " +
		"ON CONFLICT (counter) DO UPDATE SET last_number = c.last_number + 1 RETURNING " + result

	if db.MySQL() {
		text, key := db.Compose("INSERT INTO "+table+" (counter, last_number) VALUES (?, 1) "+
			"ON DUPLICATE KEY UPDATE last_number = last_number + 1", c.Key)
		if _, err := p.exec.Exec(p.ctx, text, key...); err != nil {
			return 0, err
		}
		query = "SELECT " + result + " FROM " + table + " WHERE counter = ?"
		slices.Reverse(args)
	}

	text, args := db.Compose(query, args...)
	if err := p.exec.QueryRow(p.ctx, text, args...).Scan(into...); err != nil || n > floor {
		return n, err
	}

	text, args = db.Compose("UPDATE "+table+" SET last_number = ? WHERE counter = ?", floor+1, c.Key)
	_, err = p.exec.Exec(p.ctx, text, args...)
	return floor + 1, err
}
