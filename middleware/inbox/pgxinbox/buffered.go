package pgxinbox

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
)

var (
	errTooLarge = errors.New("the result is larger than DBConfig.MaxBuffer: raise it, add a LIMIT, or read through pgxinbox.Tx")
	errNoRow    = errors.New("there is no current row: call Next first")
	errNoResult = errors.New("the batch has no more results")
)

// sliceSize is what a row or a value costs besides its bytes.
const sliceSize = 24

// bufferedRows is a result in memory. It leaves the connection free for other statements.
type bufferedRows struct {
	session *session
	types   *pgtype.Map
	fields  []pgconn.FieldDescription
	tag     pgconn.CommandTag
	current [][]byte
	rest    [][][]byte
	err     error
}

// buffer reads and closes rows, and subtracts their size from room. The caller holds mu.
func (s *session) buffer(rows pgx.Rows, room *int) (*bufferedRows, error) {
	defer rows.Close()
	if err := rows.Err(); err != nil {
		return nil, err
	}

	r := &bufferedRows{session: s, types: rows.TypeMap(), fields: slices.Clone(rows.FieldDescriptions())}
	for rows.Next() {
		values := make([][]byte, len(rows.RawValues()))
		for i, value := range rows.RawValues() {
			values[i] = bytes.Clone(value)
			*room -= sliceSize + len(value)
		}
		if *room -= sliceSize; *room < 0 {
			return nil, s.join.Refuse(errTooLarge)
		}
		r.rest = append(r.rest, values)
	}

	r.tag = rows.CommandTag()
	return r, rows.Err()
}

func (r *bufferedRows) Close()                                       { r.current, r.rest = nil, nil }
func (r *bufferedRows) Err() error                                   { return r.err }
func (r *bufferedRows) CommandTag() pgconn.CommandTag                { return r.tag }
func (r *bufferedRows) FieldDescriptions() []pgconn.FieldDescription { return r.fields }
func (r *bufferedRows) RawValues() [][]byte                          { return r.current }
func (r *bufferedRows) TypeMap() *pgtype.Map                         { return r.types }
func (r *bufferedRows) Conn() *pgx.Conn                              { return nil }

func (r *bufferedRows) Next() bool {
	if len(r.rest) == 0 {
		r.Close()
		return false
	}
	r.current, r.rest = r.rest[0], r.rest[1:]
	return true
}

// closeOn ends the rows if err is not nil, and returns it.
func (r *bufferedRows) closeOn(err error) error {
	if err != nil {
		r.err = cmp.Or(r.err, err)
		r.Close()
	}
	return err
}

func (r *bufferedRows) Scan(dest ...any) error {
	if len(dest) == 1 {
		if scanner, ok := dest[0].(pgx.RowScanner); ok {
			return r.closeOn(scanner.ScanRow(r))
		}
	}
	return r.closeOn(r.session.decode(func() error { return pgx.ScanRow(r.types, r.fields, r.current, dest...) }))
}

func (r *bufferedRows) Values() ([]any, error) {
	if r.current == nil {
		return nil, errNoRow
	}

	values := make([]any, len(r.current))
	err := r.session.decode(func() (err error) {
		for i := 0; i < len(values) && err == nil; i++ {
			values[i], err = r.value(r.fields[i], r.current[i])
		}
		return err
	})
	return values, r.closeOn(err)
}

func (r *bufferedRows) value(field pgconn.FieldDescription, raw []byte) (any, error) {
	switch t, known := r.types.TypeForOID(field.DataTypeOID); {
	case raw == nil:
		return nil, nil
	case known:
		return t.Codec.DecodeValue(r.types, field.DataTypeOID, field.Format, raw)
	case field.Format == pgx.TextFormatCode:
		return string(raw), nil
	}
	return raw, nil
}

// bufferedBatch has the results of a batch in memory.
type bufferedBatch struct {
	queries []*pgx.QueuedQuery // not read yet
	results []*bufferedRows    // of those, up to the first that failed
	err     error
}

func (b *bufferedBatch) Query() (pgx.Rows, error) {
	if len(b.results) == 0 {
		b.queries = nil
		err := cmp.Or(b.err, errNoResult)
		return failedRows(err), err
	}

	next := b.results[0]
	b.queries, b.results = b.queries[1:], b.results[1:]
	return next, nil
}

func (b *bufferedBatch) Exec() (pgconn.CommandTag, error) {
	rows, err := b.Query()
	return rows.CommandTag(), err
}

func (b *bufferedBatch) QueryRow() pgx.Row {
	rows, _ := b.Query() // they have the error
	return row{rows}
}

// Close calls the callbacks of the queries that were not read.
func (b *bufferedBatch) Close() error {
	for len(b.queries) > 0 {
		if callback := b.queries[0].Fn; callback == nil {
			_, _ = b.Exec() // b.err has it
		} else if err := callback(b); err != nil {
			*b = bufferedBatch{err: err}
		}
	}
	return b.err
}

// Tx is nil, because a batch with BEGIN is refused.
func (b *bufferedBatch) Tx() pgx.Tx { return nil }
