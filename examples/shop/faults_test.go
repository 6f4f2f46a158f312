package main

import (
	"database/sql"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/examples/shop/fake"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

// underFaults returns the shop in the test harness. That cuts connections, repeats messages, loses responses and runs
// races. It finds races only on PostgreSQL, whose URL is in SEKALI_POSTGRES_URL.
func underFaults(t *testing.T) *servicetest.Service {
	var paid, mailed sekalitest.Counter
	provider := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		paid.Add(r.Header.Get("Idempotency-Key"))
	}))
	t.Cleanup(provider.Close)
	mails, err := fake.StartMail(func(fake.Mail) { mailed.Add("") })
	must(t, err)
	t.Cleanup(func() { mails.Close() })

	setUp := func(app *service.App, _ *sql.DB) http.Handler {
		return newShop(app, settings{paymentsURL: provider.URL, smtpAddress: mails.Addr().String(), payWithin: time.Hour}).routes()
	}
	if url := os.Getenv("SEKALI_POSTGRES_URL"); url != "" {
		return servicetest.New(t, url, pginbox.Database, schema, config(), setUp, &paid, &mailed)
	}
	return servicetest.New(t, "sqlite", sqliteinbox.Database, schema, config(), setUp, &paid, &mailed)
}

func TestAnOrderSurvivesEveryFault(t *testing.T) {
	shop := underFaults(t)

	r := httptest.NewRequest(http.MethodPost, "/orders", strings.NewReader(`{"item": "lamp", "quantity": 2, "email": "ana@example.com"}`))
	r.Header.Set(tenantHeader, "acme")
	r.Header.Set("Idempotency-Key", "first")
	shop.Deliver(t, servicetest.Request(httptest.NewRecorder(), r))

	mails := servicetest.Published(shop, mail)
	if len(mails) != 1 || !strings.HasSuffix(mails[0].Value.Subject, "is paid") || len(servicetest.Timers(shop, overdue)) > 0 {
		t.Errorf("mails %+v, or the timeout was not cancelled", mails)
	}
}

func TestTwoOrdersRaceForTheLastPiano(t *testing.T) {
	shop := underFaults(t)
	first, second := Order{ID: "1", Item: "piano", Quantity: 1}, Order{ID: "2", Item: "piano", Quantity: 1}
	shop.Deliver(t, servicetest.Send(reserve, first, tenantHeader, "acme"), servicetest.Send(reserve, second, tenantHeader, "acme"))

	if got, refused := servicetest.Published(shop, reserved), servicetest.Published(shop, soldOut); len(got) != 1 || len(refused) != 1 {
		t.Errorf("reserved %+v, sold out %+v: want one of each", got, refused)
	}
}

func TestTheTimeoutRacesWithTheCharge(t *testing.T) {
	shop := underFaults(t)
	o := Order{ID: "1", Item: "lamp", Quantity: 1, Cents: 1900, Email: "ana@example.com"}
	_, err := shop.DB().Exec(`INSERT INTO orders VALUES ('1', 'acme', 'lamp', 1, 1900, 'ana@example.com', 'reserved');
		INSERT INTO reservations VALUES ('1', 1)`)
	must(t, err)

	shop.Deliver(t,
		servicetest.Send(overdue, o, tenantHeader, "acme"),
		servicetest.Send(charged, Charge{Order: o, Accepted: true}, tenantHeader, "acme"))

	if refunds, releases := servicetest.Published(shop, refund), servicetest.Published(shop, release); len(refunds) != 1 || len(releases) != 1 {
		t.Errorf("refunds %+v, releases %+v: want one of each", refunds, releases)
	}
}
