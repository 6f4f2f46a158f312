package sqldb

import (
	"crypto/sha256"
	"fmt"
	"slices"
)

// HeadBytes is how much of a split body stays in its row, for previews and searches. Each part has this size, too.
const HeadBytes = 256 << 10

// BodyParts is a table for the bodies that do not fit into one statement. Only MySQL and MariaDB have such tables.
//
// These servers accept no value above max_allowed_packet, not even one that CONCAT builds, but a broker can deliver a
// larger message. So the row of that message, its owner, keeps only the first HeadBytes. The same transaction writes the
// whole body to this table, in numbered parts under the owner's ID and the body's Digest.
//
// Releases before format 9 know no parts. Each owner must therefore store its row in a way that they cannot take for a message.
type BodyParts struct {
	// Table has the parts, and Owners has the rows to which they belong.
	Table, Owners string
}

// Digest is the SHA-256 of a body. It tells apart the bodies of one owner, and proves that no part is missing.
type Digest [sha256.Size]byte

// DigestOf returns the Digest of a body.
func DigestOf(body []byte) Digest { return sha256.Sum256(body) }

// MustSplit reports whether a body needs BodyParts. values are the arguments of the statement that would write it whole.
func (q *Tx) MustSplit(body []byte, values []any) bool {
	if !q.MySQL() || len(body) <= HeadBytes {
		return false
	}

	var limit int
	q.One([]any{&limit}, "SELECT @@max_allowed_packet")

	return statementSize(values) > limit
}

// Spec describes the table for DB.Writable.
func (p BodyParts) Spec() TableSpec {
	return TableSpec{Name: p.Table, Inserted: "owner_id, digest, number, content"}
}

// Write stores a body for an owner. It replaces the parts that the owner already has of that body.
func (p BodyParts) Write(q *Tx, owner int64, digest Digest, body []byte) {
	q.Exec("DELETE FROM "+p.Table+" WHERE owner_id = ? AND digest = ?", owner, digest[:])

	number := 0
	for part := range slices.Chunk(body, HeadBytes) {
		q.Exec("INSERT INTO "+p.Table+" (owner_id, digest, number, content) VALUES (?, ?, ?, ?)", owner, digest[:], number, part)
		number++
	}
}

// Read returns a whole body. found is false if another transaction has deleted the owner meanwhile. If the owner exists,
// and parts are missing or changed, Read fails the transaction.
func (p BodyParts) Read(q *Tx, owner int64, digest Digest) (body []byte, found bool) {
	from := " FROM " + p.Table + " WHERE owner_id = ? AND digest = ?"

	var parts int
	q.One([]any{&parts}, "SELECT count(*)"+from, owner, digest[:])

	body = make([]byte, 0, parts*HeadBytes)
	q.Each(func(scan func(...any)) {
		var part []byte
		scan(&part)
		body = append(body, part...)
	}, "SELECT content"+from+" ORDER BY number", owner, digest[:])

	if DigestOf(body) == digest {
		return body, true
	}

	if q.One([]any{new(int64)}, "SELECT id FROM "+p.Owners+" WHERE id = ?", owner) && q.Err == nil {
		q.Err = fmt.Errorf("the body of row %d of %s is incomplete in table %s: restore both tables from the same backup",
			owner, p.Owners, p.Table)
	}

	return nil, false
}

// Move gives the parts of one owner to another.
func (p BodyParts) Move(q *Tx, from, to int64) {
	if q.MySQL() {
		q.Exec("UPDATE "+p.Table+" SET owner_id = ? WHERE owner_id = ?", to, from)
	}
}

// DeleteOrphans deletes the parts whose owners are gone. Call it in the transaction that has deleted owners.
func (p BodyParts) DeleteOrphans(q *Tx) {
	if !q.MySQL() {
		return
	}

	orphans := Column[int64](q, "SELECT p.owner_id FROM (SELECT DISTINCT owner_id FROM "+p.Table+") AS p "+
		"LEFT JOIN "+p.Owners+" o ON o.id = p.owner_id WHERE o.id IS NULL")
	for _, owner := range orphans {
		q.Exec("DELETE FROM "+p.Table+" WHERE owner_id = ?", owner)
	}
}
