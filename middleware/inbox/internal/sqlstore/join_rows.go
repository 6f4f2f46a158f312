package sqlstore

import (
	"cmp"
	"database/sql"
	driversql "database/sql/driver"
	"io"
	"reflect"

	"github.com/sekali-mq/sekali/internal/core/join"
)

// joinRows is a result that can be read ahead, which frees the connection for other statements.
type joinRows struct {
	columns []*sql.ColumnType // of the result set that the user reads
	ahead   []fetched
	current []driversql.Value // the row that the user reads
	conn    *sql.Conn         // that source came from
	source  *sql.Rows         // nil after its end
	targets []any             // for source.Scan, one for each column
	result  *join.Result      // gets each row; may be nil
}

// fetched is a row, or the beginning of another result set.
type fetched struct {
	values  []driversql.Value
	columns []*sql.ColumnType // nil for a row
}

func (r *joinRows) open(source *sql.Rows, err error) error {
	if err != nil {
		return err
	}
	r.source = source
	r.columns, err = source.ColumnTypes()
	r.targets = make([]any, len(r.columns))
	return err
}

// readAhead reads until the result ends, or takes more than limit bytes.
func (r *joinRows) readAhead(limit int) error {
	for limit >= 0 && r.source != nil {
		switch {
		case r.source.Next():
			values := make([]driversql.Value, len(r.targets))
			for i := range values {
				r.targets[i] = (*any)(&values[i])
			}
			if err := r.source.Scan(r.targets...); err != nil {
				return err
			}
			r.result.AddValues(values)
			r.ahead = append(r.ahead, fetched{values: values})
			limit -= rowSize(values)
		case r.source.NextResultSet():
			columns, err := r.source.ColumnTypes()
			if err != nil {
				return err
			}
			r.ahead, r.targets = append(r.ahead, fetched{columns: columns}), make([]any, len(columns))
		default:
			err := cmp.Or(r.source.Err(), r.closeSource())
			if err == nil {
				r.result.Finish()
			}
			return err
		}
	}
	return nil
}

// rowSize estimates the memory that a row takes.
func rowSize(values []driversql.Value) int {
	const overhead = 40

	size := overhead * (1 + len(values))
	for _, value := range values {
		switch v := value.(type) {
		case string:
			size += len(v)
		case []byte:
			size += len(v)
		}
	}
	return size
}

// Next implements driversql.Rows.
func (r *joinRows) Next(dest []driversql.Value) error {
	if len(r.ahead) == 0 {
		if err := r.readAhead(0); err != nil {
			return err
		}
	}
	if len(r.ahead) == 0 || r.HasNextResultSet() {
		return io.EOF
	}

	r.current, r.ahead = r.ahead[0].values, r.ahead[1:]
	copy(dest, r.current)
	return nil
}

// HasNextResultSet implements driversql.RowsNextResultSet.
func (r *joinRows) HasNextResultSet() bool { return len(r.ahead) > 0 && r.ahead[0].columns != nil }

// NextResultSet implements driversql.RowsNextResultSet.
func (r *joinRows) NextResultSet() error {
	for !r.HasNextResultSet() {
		if err := r.Next(nil); err != nil && !r.HasNextResultSet() {
			return err
		}
	}
	r.columns, r.ahead = r.ahead[0].columns, r.ahead[1:]
	return nil
}

// Close implements driversql.Rows. A result that is recorded is read to its end first, as the driver would do anyway.
func (r *joinRows) Close() error {
	var err error
	for r.result != nil && r.source != nil && err == nil {
		err = r.readAhead(0)
		r.ahead = nil
	}
	return cmp.Or(err, r.closeSource())
}

func (r *joinRows) closeSource() error {
	if r.source == nil {
		return nil
	}
	source := r.source
	r.source = nil
	return source.Close()
}

// Columns implements driversql.Rows.
func (r *joinRows) Columns() []string {
	names := make([]string, len(r.columns))
	for i, column := range r.columns {
		names[i] = column.Name()
	}
	return names
}

// ColumnTypeDatabaseTypeName implements driversql.RowsColumnTypeDatabaseTypeName.
func (r *joinRows) ColumnTypeDatabaseTypeName(i int) string { return r.columns[i].DatabaseTypeName() }

// ColumnTypeScanType implements driversql.RowsColumnTypeScanType.
func (r *joinRows) ColumnTypeScanType(i int) reflect.Type { return r.columns[i].ScanType() }

// ColumnTypeLength implements driversql.RowsColumnTypeLength.
func (r *joinRows) ColumnTypeLength(i int) (length int64, ok bool) { return r.columns[i].Length() }

// ColumnTypeNullable implements driversql.RowsColumnTypeNullable.
func (r *joinRows) ColumnTypeNullable(i int) (nullable, ok bool) { return r.columns[i].Nullable() }

// ColumnTypePrecisionScale implements driversql.RowsColumnTypePrecisionScale.
func (r *joinRows) ColumnTypePrecisionScale(i int) (precision, scale int64, ok bool) {
	return r.columns[i].DecimalSize()
}
