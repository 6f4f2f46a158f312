package history

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"
	"time"
)

const (
	// maxErrors is how many shapes of errors a consumer keeps.
	maxErrors = 5
	// errorGap ends a series of errors: the next one of that shape counts from 1. The longest default retry is shorter.
	errorGap = 2 * time.Hour
)

// record is all that is kept of a consumer. It has one row, so that the table needs no purge and is read at once.
type record struct {
	buckets map[Span][]Bucket
	errors  []Failure
	backlog storedBacklog
}

var spans = [...]Span{Hour, Day}

// add adds counts and errors whose times are behind the database's clock by skew, and drops what has expired.
func (r *record) add(c Consumer, skew time.Duration, now time.Time) {
	for _, span := range spans {
		all := r.buckets[span]
		for _, b := range c.Buckets {
			start := b.Start.Add(skew).Truncate(span.Step())
			i, found := slices.BinarySearchFunc(all, start, func(b Bucket, t time.Time) int { return b.Start.Compare(t) })
			if !found {
				all = slices.Insert(all, i, Bucket{Start: start})
			}
			all[i].Add(b.Counts)
		}
		r.buckets[span] = all
		r.buckets[span] = r.over(span, now).Buckets
	}

	for _, f := range c.Errors {
		f.First, f.Last = f.First.Add(skew).UTC(), f.Last.Add(skew).UTC()
		if f.Last.After(r.backlog.ErasedAt) {
			r.errors = addFailure(r.errors, f)
		}
	}
	r.errors = r.over(Day, now).Errors
}

// has reports whether a time is in the span that ends now. Times far ahead are from a clock that was wrong.
func (s Span) has(t, now time.Time) bool {
	return now.Sub(t) < time.Duration(s) && t.Sub(now) < time.Minute
}

// over returns what is in a span.
func (r *record) over(span Span, now time.Time) (c Consumer) {
	c.Buckets = slices.DeleteFunc(slices.Clone(r.buckets[span]), func(b Bucket) bool { return !span.has(b.Start, now) })
	c.Errors = slices.DeleteFunc(slices.Clone(r.errors), func(f Failure) bool { return !span.has(f.Last, now) })
	return c
}

// addFailure adds f to the latest errors, the newest first. Rare errors do not displace the most frequent error.
func addFailure(all []Failure, f Failure) []Failure {
	if i := slices.IndexFunc(all, func(e Failure) bool { return e.Cause == f.Cause && e.SameError(f) }); i >= 0 {
		if was := all[i]; f.First.Sub(was.Last) < errorGap {
			f.Count += was.Count
			f.First = slices.MinFunc([]time.Time{f.First, was.First}, time.Time.Compare)
			f.Last = slices.MaxFunc([]time.Time{f.Last, was.Last}, time.Time.Compare)
		}
		all = slices.Delete(all, i, i+1)
	}

	all = append([]Failure{f}, all...)
	slices.SortStableFunc(all, func(a, b Failure) int { return b.Last.Compare(a.Last) })
	if len(all) <= maxErrors {
		return all
	}

	oldest := all[maxErrors]
	all = all[:maxErrors]
	if !slices.ContainsFunc(all, func(e Failure) bool { return e.Count >= oldest.Count }) {
		all[maxErrors-1] = oldest
	}

	return all
}

// encode writes the errors as JSON, and the buckets as unsigned varints: for each span their number, then for each
// bucket the minutes since the one before (or since 1970) and its counts. A storedBacklog may follow.
func (r *record) encode(consumer string) Row {
	row := Row{Consumer: consumer}
	row.Errors, _ = json.Marshal(r.errors) //nolint:errchkjson // it has only texts, numbers and times of today

	for _, span := range spans {
		row.Buckets = binary.AppendUvarint(row.Buckets, uint64(len(r.buckets[span])))
		var before int64
		for _, b := range r.buckets[span] {
			minute := b.Start.Unix() / 60
			for _, n := range [...]int64{minute - before, b.Processed, b.Duplicate, b.Failed, b.FirstFailed, b.Dead} {
				row.Buckets = binary.AppendUvarint(row.Buckets, uint64(n)) //nolint:gosec // decode converts it back
			}
			before = minute
		}
	}
	if r.backlog.hasCounts() || !r.backlog.ErasedAt.IsZero() {
		backlog, _ := json.Marshal(r.backlog) //nolint:errchkjson // likewise
		row.Buckets = append(row.Buckets, backlog...)
	}
	return row
}

// decode returns an empty record beside an error.
func decode(row Row) (r record, err error) {
	rest := row.Buckets
	next := func() int64 {
		n, size := binary.Uvarint(rest)
		if size <= 0 {
			err = errors.New("its buckets are damaged")
			return 0
		}
		rest = rest[size:]
		return int64(n) //nolint:gosec // see encode
	}

	r.buckets = make(map[Span][]Bucket, len(spans))
	if len(rest) == 0 {
		return r, nil
	}
	for _, span := range spans {
		all := make([]Bucket, min(max(next(), 0), int64(len(rest))+1))
		var minute int64
		for i := range all {
			minute += next()
			all[i] = Bucket{time.Unix(minute*60, 0), Counts{next(), next(), next(), next(), next()}}
		}
		r.buckets[span] = all
	}

	if len(rest) > 0 && json.Unmarshal(rest, &r.backlog) != nil {
		r.backlog = storedBacklog{}
	}
	if err = errors.Join(err, json.Unmarshal(row.Errors, &r.errors)); err != nil {
		clear(r.buckets)
		r.errors = nil
	}
	return r, err
}
