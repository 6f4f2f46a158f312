package service_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

type Booking struct {
	Order   string `json:"order"`
	Label   string `json:"label"`
	Refused bool   `json:"refused"`
}

var courierClient = &http.Client{Transport: calls.Transport{}} // sends Idempotency-Key

func bookCourier(ctx context.Context, o Order) (Booking, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://courier.example/labels/"+url.PathEscape(o.ID), http.NoBody)
	if err != nil {
		return Booking{}, err
	}
	res, err := courierClient.Do(req)
	if err != nil {
		return Booking{}, err
	}
	defer res.Body.Close()

	booking := Booking{Order: o.ID}
	switch res.StatusCode {
	case http.StatusOK, http.StatusCreated:
		err = json.NewDecoder(res.Body).Decode(&booking)
	case http.StatusBadRequest:
		booking.Refused = true
	case http.StatusTooManyRequests:
		err = calls.NotMade(errors.New(res.Status))
	default:
		err = errors.New(res.Status)
	}
	return booking, err
}

// A courier that deduplicates requests for a day is booked once for each order.
func ExampleHandleCall_courier() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()
	courierClient.Transport = calls.Transport{Base: fakeCourier{}}

	book := service.Topic[Order]{Name: "courier.book"}
	booked := service.Topic[Booking]{Name: "courier.booked"}
	service.HandleCall(app, book, booked, bookCourier, service.CallConfig{Remembers: service.Day, OnlyTransport: true}, service.Options{})
	service.Handle(app, booked, printing[Booking]("booked"), service.Options{})

	fmt.Println(shop.deliver("courier.book", "e-1", `{"id":"o-1","item":"lamp"}`))
	fmt.Println(shop.deliver("courier.book", "e-1", `{"id":"o-1","item":"lamp"}`))
	// Output:
	// POST /labels/o-1, with a key: true
	// booked {Order:o-1 Label:L-7 Refused:false}
	// processed
	// duplicate
}

// fakeCourier answers in place of the network.
type fakeCourier struct{}

func (fakeCourier) RoundTrip(r *http.Request) (*http.Response, error) {
	fmt.Printf("%s %s, with a key: %t\n", r.Method, r.URL.Path, r.Header.Get("Idempotency-Key") != "")

	w := httptest.NewRecorder()
	fmt.Fprint(w, `{"label":"L-7"}`)
	return w.Result(), nil
}
