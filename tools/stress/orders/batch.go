package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// statements do for many orders at once what the handlers do for one. $1 is a list of orders.
var statements = map[string]string{
	"stock": `UPDATE stock SET n = stock.n - o.n
		FROM (SELECT item, count(*) AS n FROM jsonb_to_recordset($1::jsonb) AS o(item text) GROUP BY item) o WHERE stock.item = o.item`,
	"mail": `INSERT INTO mails (order_id, item) SELECT id, item FROM jsonb_to_recordset($1::jsonb) AS o(id int, item text)`,
}

// batchHandler is the handler for -batch.
func batchHandler(db *sql.DB, service, release string) func(ctx context.Context, orders []order) error {
	return func(ctx context.Context, orders []order) error {
		failed := inbox.Failures{}
		for i, o := range orders {
			if service == poisoned && release == flawed && o.Gift {
				failed[i] = inbox.Permanent(errors.New("gift wrap is not in stock"))
			}
		}
		if len(failed) > 0 {
			return failed // nothing is written yet; the others run again without these
		}

		list, err := json.Marshal(orders)
		if err != nil {
			return err
		}
		_, err = db.ExecContext(ctx, statements[service], string(list))
		return err
	}
}
