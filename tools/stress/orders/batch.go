package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// statements do for many orders at once what the handlers do for one. $1 is a list of orders.
var statements = map[string]string{
	"stock": `UPDATE stock SET n = stock.n - o.n
		FROM (SELECT item, count(*) AS n FROM jsonb_to_recordset($1::jsonb) AS o(item text) GROUP BY item) o WHERE stock.item = o.item`,
	"mail": `INSERT INTO mails (order_id, item) SELECT id, item FROM jsonb_to_recordset($1::jsonb) AS o(id int, item text)`,
}

// batchHandler is handler for -batch.
func batchHandler(service, release string) middleware.BatchHandler {
	return func(ctx context.Context, msgs []*message.Message) error {
		orders, failed := make([]order, len(msgs)), inbox.Failures{}
		for i, msg := range msgs {
			if err := json.Unmarshal(msg.Payload, &orders[i]); err != nil {
				failed[i] = inbox.Permanent(fmt.Errorf("order cannot be read: %w", err))
			} else if service == poisoned && release == flawed && orders[i].Gift {
				failed[i] = inbox.Permanent(errors.New("gift wrap is not in stock"))
			}
		}
		if len(failed) > 0 {
			return failed // nothing is written yet; the others run again without these
		}
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		list, err := json.Marshal(orders)
		if err != nil {
			return err
		}
		_, err = tx.ExecContext(ctx, statements[service], string(list))
		return err
	}
}
