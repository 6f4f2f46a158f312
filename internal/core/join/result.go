package join

import (
	"database/sql/driver"
	"fmt"
	"hash/maphash"
	"strconv"
	"sync"
	"time"
)

// Result is a digest of what a statement has returned, which the sender of the statement fills in. The Join compares it
// with the digest of a second execution. The order of the rows does not count. All methods accept a nil Result, and are
// safe for concurrent use.
type Result struct {
	mu     sync.Mutex
	digest digest
}

type digest struct {
	rows int64
	sum  uint64
	// counted reports that the statement was sent with Exec, so that rows is the number of affected rows.
	counted bool
	// complete reports that the result was read to its end, without an error.
	complete bool
}

var digestSeed = maphash.MakeSeed()

// AddValues adds a row of database/sql. A number counts as its text, because MySQL's two protocols give it two types.
func (r *Result) AddValues(row []driver.Value) {
	if r == nil {
		return
	}

	var h maphash.Hash
	h.SetSeed(digestSeed)
	var space [64]byte
	for _, value := range row {
		text := space[:0]
		switch v := value.(type) {
		case nil:
			text = nil
		case []byte:
			text = v
		case string:
			text = append(text, v...)
		case int64:
			text = strconv.AppendInt(text, v, 10)
		case time.Time:
			text = v.UTC().AppendFormat(text, time.RFC3339Nano)
		default:
			text = fmt.Append(text, v)
		}
		writeValue(&h, text, value == nil)
	}
	r.add(h.Sum64())
}

// AddRaw adds a row of pgx, in which nil is NULL.
func (r *Result) AddRaw(row [][]byte) {
	if r == nil {
		return
	}

	var h maphash.Hash
	h.SetSeed(digestSeed)
	for _, value := range row {
		writeValue(&h, value, value == nil)
	}
	r.add(h.Sum64())
}

// writeValue keeps ("ab", "c") apart from ("a", "bc"), and NULL from an empty text.
func writeValue(h *maphash.Hash, text []byte, null bool) {
	length := len(text)
	if null {
		length = -1
	}
	maphash.WriteComparable(h, length)
	_, _ = h.Write(text) // it never fails
}

func (r *Result) add(row uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.digest.rows++
	r.digest.sum += row
}

// Finish says that all rows were added.
func (r *Result) Finish() {
	if r == nil {
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.digest.complete = true
}

// Count records the result of Exec.
func (r *Result) Count(affected int64) {
	if r == nil {
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.digest = digest{rows: affected, counted: true, complete: true}
}

// get returns an incomplete digest for a nil Result.
func (r *Result) get() digest {
	if r == nil {
		return digest{}
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	return r.digest
}
