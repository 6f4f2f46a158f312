package main

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	netmail "net/mail"

	"github.com/sekali-mq/sekali/router/service"
)

const maxQuantity = 100

// status is the body of a response.
type status struct {
	ID    string `json:"id"`
	State string `json:"state"`
}

func (s *shop) routes() http.Handler {
	once := s.app.Idempotent(service.EndpointConfig{
		Caller: func(r *http.Request) string { return tenant(r.Context()) },
	})

	mux := http.NewServeMux()
	mux.Handle("POST /orders", once(http.HandlerFunc(s.postOrder)))
	mux.HandleFunc("GET /orders/{id}", s.getOrder)
	mux.HandleFunc("GET /stock/{item}", s.getStock)

	return authenticate(mux)
}

// authenticate believes the request, as behind a gateway that sets the header. Put your own login here.
func authenticate(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := r.Header.Get(tenantHeader)
		if name == "" {
			http.Error(w, "send the header Tenant: acme or globex", http.StatusUnauthorized)
			return
		}
		next.ServeHTTP(w, r.WithContext(service.WithHeader(r.Context(), tenantHeader, name)))
	})
}

// postOrder runs in a transaction: the key, the order, its message and the response commit together.
func (s *shop) postOrder(w http.ResponseWriter, r *http.Request) {
	var o Order
	err := json.NewDecoder(r.Body).Decode(&o)
	address, addressErr := netmail.ParseAddress(o.Email)
	if err != nil || addressErr != nil || o.Quantity < 1 || o.Quantity > maxQuantity {
		http.Error(w, "send an item, a quantity from 1 to 100, and an email address as JSON", http.StatusBadRequest)
		return
	}

	o.ID, o.Email = rand.Text(), address.Address
	err = s.place(r.Context(), o)
	respond(w, http.StatusCreated, status{ID: o.ID, State: "placed"}, err)
}

func (s *shop) place(ctx context.Context, o Order) error {
	price := s.db.QueryRowContext(ctx, "SELECT cents FROM stock WHERE tenant = $1 AND item = $2", tenant(ctx), o.Item)
	if err := price.Scan(&o.Cents); err != nil {
		return err
	}
	o.Cents *= o.Quantity

	_, err := s.db.ExecContext(ctx, "INSERT INTO orders VALUES ($1, $2, $3, $4, $5, $6, 'placed')",
		o.ID, tenant(ctx), o.Item, o.Quantity, o.Cents, o.Email)
	if err != nil {
		return err
	}

	return reserve.Publish(ctx, s.app, o)
}

func (s *shop) getOrder(w http.ResponseWriter, r *http.Request) {
	ctx, found := service.AllowPool(r.Context()), status{ID: r.PathValue("id")} // a read needs no transaction
	err := s.db.QueryRowContext(ctx, "SELECT state FROM orders WHERE tenant = $1 AND id = $2", tenant(ctx), found.ID).Scan(&found.State)
	respond(w, http.StatusOK, found, err)
}

func (s *shop) getStock(w http.ResponseWriter, r *http.Request) {
	ctx, item, n := service.AllowPool(r.Context()), r.PathValue("item"), 0
	err := s.db.QueryRowContext(ctx, "SELECT n FROM stock WHERE tenant = $1 AND item = $2", tenant(ctx), item).Scan(&n)
	respond(w, http.StatusOK, map[string]int{item: n}, err)
}

func respond(w http.ResponseWriter, code int, body any, err error) {
	switch {
	case errors.Is(err, sql.ErrNoRows):
		http.Error(w, "there is no such item or order", http.StatusNotFound)
	case err != nil:
		log.Print(err)
		http.Error(w, "try again", http.StatusInternalServerError)
	default:
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(code)
		if err := json.NewEncoder(w).Encode(body); err != nil {
			log.Print(err)
		}
	}
}
