package sqlstore

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Rows are the result of a query, of database/sql or of a driver's own.
type Rows interface {
	Next() bool
	Scan(dest ...any) error
	Err() error
}

// ReadRecords reads the result of Dialect.Lookup.
func ReadRecords(rows Rows, cs []driver.Claim) ([]driver.Record, error) {
	result := newLookupResult(cs)
	for rows.Next() {
		if err := result.scan(rows); err != nil {
			return nil, err
		}
	}
	if err := rows.Err(); err != nil {
		return nil, err
	}
	return result.complete()
}

// lookupResult collects the rows of Dialect.Lookup.
type lookupResult struct {
	claims  []driver.Claim
	records []driver.Record
	seen    int
}

func newLookupResult(cs []driver.Claim) *lookupResult {
	return &lookupResult{claims: cs, records: make([]driver.Record, len(cs))}
}

// scan reads the current row.
func (r *lookupResult) scan(rows Rows) error {
	var n, found int
	var fingerprint, content []byte
	var at, age, horizon sql.NullInt64
	if err := rows.Scan(&n, &found, &fingerprint, &content, &at, &age, &horizon); err != nil {
		return err
	}
	if n < 0 || n >= len(r.claims) {
		return fmt.Errorf("row for claim %d of %d", n, len(r.claims))
	}

	record := driver.Record{Claim: r.claims[n], Found: found != 0, Horizon: micros(horizon)}
	if record.Found {
		record.Fingerprint = fingerprint
		record.Content = content
		record.ProcessedAt = micros(at)
		record.Age = max(0, time.Duration(age.Int64)*time.Microsecond)
	}
	r.records[n] = record
	r.seen++
	return nil
}

// complete returns the records, unless a claim had no row.
func (r *lookupResult) complete() ([]driver.Record, error) {
	if r.seen != len(r.claims) {
		return nil, fmt.Errorf("%d rows for %d claims", r.seen, len(r.claims))
	}
	return r.records, nil
}

// ReadInserted reads keys and processed_at in microseconds, as a Dialect.ClaimAll can ask for them.
func ReadInserted(rows *sql.Rows, err error) (records []driver.Record, _ error) {
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var key string
		var at sql.NullInt64
		if err := rows.Scan(&key, &at); err != nil {
			return nil, err
		}
		records = append(records, driver.Record{Claim: driver.Claim{Key: key}, ProcessedAt: micros(at)})
	}
	return records, errors.Join(rows.Err(), rows.Close())
}

func readConsumer(rows *sql.Rows, t Table) (c driver.Consumer, err error) {
	var mode, former string
	var horizon, since sql.NullInt64
	var topology sql.NullString
	err = rows.Scan(&c.Name, &c.Service, &c.Queue, &c.KeyRule, &mode, &former, &c.PausedBy, &c.PausedWhy, &horizon, &since, &topology)
	if err != nil {
		return c, err
	}
	applyTakeover(&c, topology.String)
	c.Horizon, c.PausedSince = micros(horizon), micros(since)
	op := fmt.Sprintf("consumer %q in %s", c.Name, t.Consumers)
	if c.Mode, err = driver.ParseMode(mode); err != nil {
		return c, driver.ConfigErrorf(op, "%w", err)
	}
	if err := json.Unmarshal([]byte(former), &c.FormerNames); err != nil {
		return c, driver.ConfigErrorf(op, "former_names must be a JSON array of strings: %w", err)
	}
	if len(c.FormerNames) == 0 {
		c.FormerNames = nil
	}
	return c, nil
}

// applyTakeover gives a consumer the queue of a Watermill application, if its stored topology says that the application
// runs under the stored queue.
func applyTakeover(c *driver.Consumer, topology string) {
	var t driver.Topology
	_ = json.Unmarshal([]byte(topology), &t) // many rows have none, and Topologies reports a damaged one

	switch c.Queue {
	case "":
		return
	case t.TakenOver:
		c.TakenOver = c.Queue
	case t.StoredTopic:
		c.StoredTopic = c.Queue
	default:
		return
	}
	c.Queue = wire.QueueName(wire.Application, c.Name)
}

// formerNames as the registry keeps them.
func formerNames(c driver.Consumer) (string, error) {
	b, err := json.Marshal(append([]string{}, c.FormerNames...))
	return string(b), err
}

func micros(n sql.NullInt64) time.Time {
	if !n.Valid {
		return time.Time{}
	}
	return time.UnixMicro(n.Int64)
}
