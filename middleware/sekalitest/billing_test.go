package sekalitest_test

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// billing is a service with many handlers for a paid order. Ten of them have a mistake, each another one.
type billing struct {
	db       *sql.DB
	out      *outbox.Outbox
	audit    *sql.Stmt
	changes  []string
	accounts map[string]int64
	balance  int
	pay      func(key string)
}

const billingTables = `
	CREATE TABLE invoices (nr INT, customer TEXT, cents INT);
	CREATE TABLE accounts (id BIGSERIAL PRIMARY KEY, customer TEXT, balance INT);
	CREATE TABLE numbers (name TEXT PRIMARY KEY, n INT);
	CREATE TABLE seen (id TEXT PRIMARY KEY);
	CREATE TABLE rates (customer TEXT PRIMARY KEY, percent INT);
	CREATE TABLE audit (what TEXT);
	INSERT INTO numbers VALUES ('invoice', 0);
	INSERT INTO rates VALUES ('ann', 20);
	INSERT INTO accounts (customer, balance) VALUES ('bob', 100)`

// preparedAtStart uses a statement that was prepared on the pool when the service started.
func (b *billing) preparedAtStart(msg *message.Message) error {
	if _, err := b.audit.ExecContext(msg.Context(), "paid"); err != nil {
		return err
	}
	return write(msg.Context(), "INSERT INTO invoices VALUES (1, 'ann', 100)")
}

// ownDuplicates still has the check for duplicates from the time before the inbox.
func (b *billing) ownDuplicates(msg *message.Message) error {
	res, err := b.db.ExecContext(msg.Context(), "INSERT INTO seen VALUES ($1) ON CONFLICT DO NOTHING", msg.UUID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); n == 0 {
		return err
	}
	return write(msg.Context(), "INSERT INTO invoices VALUES (1, 'ann', 100)")
}

// unitOfWork collects changes in the service and writes them at the end.
func (b *billing) unitOfWork(msg *message.Message) error {
	b.changes = append(b.changes, "invoice", "reminder")
	for _, c := range b.changes {
		if err := write(msg.Context(), "INSERT INTO audit VALUES ($1)", c); err != nil {
			return err
		}
	}
	b.changes = nil
	return nil
}

// defaultRate does not look at the error of a query, and takes a default.
func (b *billing) defaultRate(msg *message.Message) error {
	percent := 0
	_ = b.db.QueryRowContext(msg.Context(), "SELECT percent FROM rates WHERE customer = 'ann'").Scan(&percent)
	return write(msg.Context(), "INSERT INTO invoices VALUES (1, 'ann', $1)", 100+percent)
}

// secondChance tries a failed write again, on the pool.
func (b *billing) secondChance(msg *message.Message) error {
	const insert = "INSERT INTO invoices VALUES (1, 'ann', 100)"
	if write(msg.Context(), insert) == nil {
		return nil
	}
	_, err := b.db.ExecContext(msg.Context(), insert)
	return err
}

// newPaymentKey gives each request to the payment service a key of its own.
func (b *billing) newPaymentKey(msg *message.Message) error {
	b.pay(watermill.NewUUID())
	return write(msg.Context(), "INSERT INTO invoices VALUES (1, 'ann', 100)")
}

// eventFirst publishes in a transaction of its own, as producers do.
func (b *billing) eventFirst(msg *message.Message) error {
	tx, err := b.db.BeginTx(msg.Context(), nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := b.out.In(tx).Publish("paid", message.NewMessage(watermill.NewUUID(), []byte("ann"))); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	return write(msg.Context(), "INSERT INTO invoices VALUES (1, 'ann', 100)")
}

// balanceInMemory reads the balance once, and then keeps it in memory.
func (b *billing) balanceInMemory(msg *message.Message) error {
	b.balance += 50
	return write(msg.Context(), "UPDATE accounts SET balance = $1 WHERE customer = 'bob'", b.balance)
}

// cachedAccount remembers the id of an account before the account is committed.
func (b *billing) cachedAccount(msg *message.Message) error {
	id, ok := b.accounts["ann"]
	if !ok {
		tx, err := inbox.Tx(msg.Context())
		if err != nil {
			return err
		}
		if err := tx.QueryRowContext(msg.Context(), "INSERT INTO accounts (customer, balance) VALUES ('ann', 0) RETURNING id").Scan(&id); err != nil {
			return err
		}
		b.accounts["ann"] = id
	}
	return write(msg.Context(), "UPDATE accounts SET balance = balance + 100 WHERE id = $1", id)
}

// nextNumber takes the number of the invoice from a counter, on the pool.
func (b *billing) nextNumber(msg *message.Message) error {
	var nr int
	err := b.db.QueryRowContext(msg.Context(), "UPDATE numbers SET n = n + 1 WHERE name = 'invoice' RETURNING n").Scan(&nr)
	if err != nil {
		return err
	}
	return write(msg.Context(), "INSERT INTO invoices VALUES ($1, 'ann', 100)", nr)
}

// write writes through the transaction of the message.
func write(ctx context.Context, query string, args ...any) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, query, args...)
	return err
}

// These handlers were written without knowledge of how the kit works.
func TestTenMoreMistakes(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := sekalitest.New(t, testkit.Postgres(t), withOutbox(pginbox.Migrate), pginbox.Open, billingTables)
	var paid sekalitest.Counter
	for name, handle := range map[string]func(b *billing, msg *message.Message) error{
		"a statement that was prepared at the start": (*billing).preparedAtStart,
		"a check for duplicates of its own":          (*billing).ownDuplicates,
		"a list of changes in the service":           (*billing).unitOfWork,
		"a default after an error":                   (*billing).defaultRate,
		"a second try on the pool":                   (*billing).secondChance,
		"a new key for each payment":                 (*billing).newPaymentKey,
		"an event in a transaction of its own":       (*billing).eventFirst,
		"a balance in memory":                        (*billing).balanceInMemory,
		"an id that is remembered before the commit": (*billing).cachedAccount,
		"a number from the pool":                     (*billing).nextNumber,
	} {
		t.Run(name, func(t *testing.T) {
			text := reported(t, func(t testing.TB) {
				sekalitest.Once(t, s, order(), func(db *sql.DB) message.NoPublishHandlerFunc {
					out, err := outbox.Open(t.Context(), db, outbox.Config{AllowLossOnCrash: true})
					if err != nil {
						t.Fatal(err)
					}
					audit, err := db.PrepareContext(t.Context(), "INSERT INTO audit VALUES ($1)")
					if err != nil {
						t.Fatal(err)
					}
					b := &billing{db: db, out: out, audit: audit, accounts: map[string]int64{}, balance: 100, pay: paid.Add}
					return func(msg *message.Message) error { return handle(b, msg) }
				}, &paid)
			})
			if text == "" {
				t.Error("not found")
			}
			t.Log(text)
		})
	}
}

// lockFirst locks a row, decides, and then writes.
func (*billing) lockFirst(msg *message.Message) error {
	tx, err := inbox.Tx(msg.Context())
	if err != nil {
		return err
	}
	var id, balance int
	if err := tx.QueryRowContext(msg.Context(), "SELECT id, balance FROM accounts WHERE customer = 'bob' FOR UPDATE").Scan(&id, &balance); err != nil {
		return err
	}
	if balance < 50 {
		return write(msg.Context(), "INSERT INTO audit VALUES ('too poor')")
	}
	return write(msg.Context(), "UPDATE accounts SET balance = $1 WHERE id = $2", balance-50, id)
}

// newAccount uses the generated id of one row in another.
func (*billing) newAccount(msg *message.Message) error {
	tx, err := inbox.Tx(msg.Context())
	if err != nil {
		return err
	}
	var id int
	if err := tx.QueryRowContext(msg.Context(), "INSERT INTO accounts (customer, balance) VALUES ('ann', 0) RETURNING id").Scan(&id); err != nil {
		return err
	}
	return write(msg.Context(), "INSERT INTO invoices VALUES ($1, 'ann', 100)", id)
}

// upsert has its own timeout, and writes a row that may exist.
func (*billing) upsert(msg *message.Message) error {
	ctx, cancel := context.WithTimeout(msg.Context(), time.Minute)
	defer cancel()
	for range 2 {
		if err := write(ctx, "INSERT INTO rates VALUES ('ann', 1) ON CONFLICT (customer) DO UPDATE SET percent = rates.percent + 1"); err != nil {
			return err
		}
	}
	return write(ctx, "INSERT INTO seen VALUES ('x') ON CONFLICT DO NOTHING")
}

// existsAlready handles a write that fails: it looks for the code of the error.
func (*billing) existsAlready(msg *message.Message) error {
	if err := write(msg.Context(), "SAVEPOINT number"); err != nil {
		return err
	}
	err := write(msg.Context(), "INSERT INTO numbers VALUES ('invoice', 1)")
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code == "23505" {
		if err := write(msg.Context(), "ROLLBACK TO SAVEPOINT number"); err != nil {
			return err
		}
		return write(msg.Context(), "UPDATE numbers SET n = n + 1 WHERE name = 'invoice'")
	}
	return err
}

// cachedRate reads what seldom changes only once, through the pool.
func (b *billing) cachedRate(msg *message.Message) error {
	if _, ok := b.accounts["rate"]; !ok {
		var percent int64
		if err := b.db.QueryRowContext(msg.Context(), "SELECT percent FROM rates WHERE customer = 'ann'").Scan(&percent); err != nil {
			return err
		}
		b.accounts["rate"] = percent
	}
	return write(msg.Context(), "INSERT INTO invoices VALUES (1, 'ann', $1)", 100+b.accounts["rate"])
}

// eachCustomer reads rows, and writes one for each.
func (*billing) eachCustomer(msg *message.Message) (err error) {
	tx, err := inbox.Tx(msg.Context())
	if err != nil {
		return err
	}
	rows, err := tx.QueryContext(msg.Context(), "SELECT customer FROM accounts UNION SELECT customer FROM rates ORDER BY 1")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()
	var customers []string
	for rows.Next() {
		var c string
		if err := rows.Scan(&c); err != nil {
			return err
		}
		customers = append(customers, c)
	}
	if err := rows.Err(); err != nil {
		return err
	}
	for _, c := range customers {
		if err := write(msg.Context(), "INSERT INTO invoices VALUES (1, $1, 5)", c); err != nil {
			return err
		}
	}
	return nil
}

func TestMoreRightHandlers(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := sekalitest.New(t, testkit.Postgres(t), withOutbox(pginbox.Migrate), pginbox.Open, billingTables)
	for name, handle := range map[string]func(b *billing, msg *message.Message) error{
		"a row that is locked first":     (*billing).lockFirst,
		"a generated id in another row":  (*billing).newAccount,
		"a row that may exist":           (*billing).upsert,
		"a write that fails for a cause": (*billing).existsAlready,
		"a cache of what it reads":       (*billing).cachedRate,
		"a row for each row":             (*billing).eachCustomer,
	} {
		t.Run(name, func(t *testing.T) {
			sekalitest.Once(t, s, order(), func(db *sql.DB) message.NoPublishHandlerFunc {
				b := &billing{db: db, accounts: map[string]int64{}}
				return func(msg *message.Message) error { return handle(b, msg) }
			})
		})
	}
}
