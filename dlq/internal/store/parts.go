package store

// On MySQL and MariaDB, a body that does not fit into one statement is stored in sqldb.BodyParts, under its letter's ID.
// That also holds for the body that a letter had before an edit.
//
// Two marks keep releases before format 9 from taking the beginning of such a body for all of it. The envelope begins with
// splitVersion and the body's digest, so they refuse to read the message. And body_print begins with splitPrint, so they do
// not recognise the letter when its redrive dies again, and do not overwrite the envelope.

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// BodyParts has the bodies that do not fit into one statement.
var BodyParts = sqldb.BodyParts{Table: "sekali_letter_parts", Owners: "sekali_dead_letters"}

// WholeBody returns the body of a letter, or of one of its originals. envelope and body are the columns of that row.
func (q *Tx) WholeBody(letterID int64, envelope, body []byte) []byte {
	_, digest, inParts := dead.CutSplit(envelope)
	if !inParts {
		return body
	}

	whole, found := BodyParts.Read(q.Tx, letterID, digest)
	if !found && q.Err == nil {
		q.Err = fmt.Errorf("letter %d was deleted while it was read: try again", letterID)
	}

	return whole
}

// WriteWithBody calls write with the fields of a row that has a body, and adds parts if they do not fit into a statement.
// write returns the ID of the letter, and so does WriteWithBody.
func (q *Tx) WriteWithBody(fields []Field, write func([]Field) (letterID int64)) int64 {
	body := bytesOf(fields, "body")
	if !q.MustSplit(body, ValuesOf(fields)) {
		return write(fields)
	}

	digest := sqldb.DigestOf(body)
	letterID := write(MarkSplit(fields, digest))
	BodyParts.Write(q.Tx, letterID, digest, body)

	return letterID
}

// keepSplit returns the changes for a letter whose body stays. A new envelope gets the prefix of the stored one.
func (q *Tx) keepSplit(letterID int64, changes []Field) []Field {
	if !q.MySQL() || bytesOf(changes, "envelope") == nil {
		return changes
	}

	_, digest, inParts := dead.CutSplit(q.Envelope(letterID, nil))
	if !inParts {
		return changes
	}

	return MarkSplit(changes, digest)
}

// MarkSplit returns the fields as they are stored for a body in parts.
func MarkSplit(fields []Field, digest sqldb.Digest) []Field {
	marked := slices.Clone(fields)
	for i, f := range marked {
		value, _ := f.value.([]byte)
		switch f.column {
		case "envelope":
			marked[i].value = slices.Concat([]byte{dead.SplitVersion}, digest[:], value)
		case "body_print":
			marked[i].value = slices.Concat([]byte(dead.SplitPrint), value)
		case "body":
			marked[i].value = value[:sqldb.HeadBytes]
		}
	}

	return marked
}

// UnmarkedPrint returns the fingerprint in the column body_print.
func UnmarkedPrint(stored []byte) []byte { return bytes.TrimPrefix(stored, []byte(dead.SplitPrint)) }
