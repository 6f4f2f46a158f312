// Package repositories has the same repository on database/sql, sqlx, sqlc, GORM, bun, go-transaction-manager and pgx.
// None imports Sekali. Each holds a pool, and begins and commits its own transaction.
//
// The tests give them the pool that joins the claim: Inbox.DB, or pgxinbox.DB. They send concurrent duplicates, fail
// and panic after the writes, and cut the connection at each statement and at COMMIT. Each order must be sold once.
package repositories

// Order is the event. A repository takes one piece out of the stock, and writes the sale. Those of GORM and pgx also
// undo a part of their work: they write a gift for each order, and keep every second one.
type Order struct {
	ID   int64  `db:"id"   json:"id"`
	Item string `db:"item" json:"item"`
}

func (o Order) gift() bool { return o.ID%2 == 0 }
