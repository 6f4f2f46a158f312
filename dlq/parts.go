package dlq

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

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	splitVersion = encodingVersion + 1
	splitPrint   = "in parts:"
	// splitPrefixBytes is the length of splitVersion and the digest.
	splitPrefixBytes = 1 + len(sqldb.Digest{})
)

var bodyParts = sqldb.BodyParts{Table: "sekali_letter_parts", Owners: "sekali_dead_letters"}

// cutSplit returns a stored envelope without its prefix, and the digest from that prefix if the body is in parts.
func cutSplit(stored []byte) (envelope []byte, digest sqldb.Digest, inParts bool) {
	if len(stored) < splitPrefixBytes || stored[0] != splitVersion {
		return stored, digest, false
	}

	return stored[splitPrefixBytes:], sqldb.Digest(stored[1:splitPrefixBytes]), true
}

// wholeBody returns the body of a letter, or of one of its originals. envelope and body are the columns of that row.
func (q *tx) wholeBody(letterID int64, envelope, body []byte) []byte {
	_, digest, inParts := cutSplit(envelope)
	if !inParts {
		return body
	}

	whole, found := bodyParts.Read(q.Tx, letterID, digest)
	if !found && q.Err == nil {
		q.Err = fmt.Errorf("letter %d was deleted while it was read: try again", letterID)
	}

	return whole
}

// writeWithBody calls write with the fields of a row that has a body, and adds parts if they do not fit into a statement.
// write returns the ID of the letter, and so does writeWithBody.
func (q *tx) writeWithBody(fields []field, write func([]field) (letterID int64)) int64 {
	body := bytesOf(fields, "body")
	if !q.MustSplit(body, valuesOf(fields)) {
		return write(fields)
	}

	digest := sqldb.DigestOf(body)
	letterID := write(markSplit(fields, digest))
	bodyParts.Write(q.Tx, letterID, digest, body)

	return letterID
}

// keepSplit returns the changes for a letter whose body stays. A new envelope gets the prefix of the stored one.
func (q *tx) keepSplit(letterID int64, changes []field) []field {
	if !q.MySQL() || bytesOf(changes, "envelope") == nil {
		return changes
	}

	_, digest, inParts := cutSplit(q.envelope(letterID, nil))
	if !inParts {
		return changes
	}

	return markSplit(changes, digest)
}

// markSplit returns the fields as they are stored for a body in parts.
func markSplit(fields []field, digest sqldb.Digest) []field {
	marked := slices.Clone(fields)
	for i, f := range marked {
		value, _ := f.value.([]byte)
		switch f.column {
		case "envelope":
			marked[i].value = slices.Concat([]byte{splitVersion}, digest[:], value)
		case "body_print":
			marked[i].value = slices.Concat([]byte(splitPrint), value)
		case "body":
			marked[i].value = value[:sqldb.HeadBytes]
		}
	}

	return marked
}

// unmarkedPrint returns the fingerprint in the column body_print.
func unmarkedPrint(stored []byte) []byte { return bytes.TrimPrefix(stored, []byte(splitPrint)) }
