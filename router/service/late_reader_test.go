package service_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestALateReaderGetsEachOrdersEventsInTheOrderOfTheCommits(t *testing.T) {
	t.Parallel()
	keys := []string{"order.placed", "order.viewed", "order.paid", "order.shipped"} // no one reads order.viewed
	reader, producer := newExchangeShop(t), newExchangeShop(t)
	producer.broker = reader.broker
	producer.config.Name = "checkout"

	var want []string
	orders := 0
	sell := func(app *service.App) {
		orders++
		for _, key := range keys {
			event := orderEvent{Order: fmt.Sprint("o", orders, "-")}
			testkit.Must(t, emit(t, app, service.Topic[orderEvent]{Name: key}, event))
			if key != "order.viewed" {
				want = append(want, fmt.Sprint(key, ":", event.Order, 0))
			}
		}
	}

	first := producer.open()
	stop := start(t, first)
	for range 5 {
		sell(first)
	}
	producer.await(20, "sekali_outbox_aside")
	testkit.Exec(t, producer.db, "UPDATE sekali_outbox_aside SET created_at = created_at - interval '3 hours', "+
		"refused_at = refused_at - interval '3 hours'")
	stop()

	second := producer.open()
	start(t, second)
	sold := make(chan struct{})
	go func() {
		defer close(sold)
		for orders < 30 {
			sell(second)
		}
	}()
	start(t, reader.handling("order.shipped", "order.paid", "order.placed"))
	<-sold
	for range 5 {
		sell(second)
	}

	reader.await(len(want), "effects")
	var all string
	testkit.Must(t, reader.db.QueryRow("SELECT string_agg(event, ' ' ORDER BY seq) FROM effects").Scan(&all))
	if all != strings.Join(want, " ") {
		t.Errorf("the reader has run\n%s\nwant\n%s", all, strings.Join(want, " "))
	}
	producer.await(orders, "sekali_outbox_aside")
}
