package main

import (
	"database/sql"
	"encoding/json"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
)

// No table has a unique key for orders, so a second effect would show.
const schema = `
CREATE TABLE stock (item TEXT PRIMARY KEY, n INTEGER NOT NULL);
CREATE TABLE invoices (order_id TEXT NOT NULL, cents INTEGER NOT NULL);
CREATE TABLE revenue (cents INTEGER NOT NULL);
INSERT INTO stock VALUES ('apple', 10);
INSERT INTO revenue VALUES (0)`

type order struct {
	ID    string `json:"id"`
	Item  string `json:"item"`
	Cents int    `json:"cents"`
}

type invoice struct {
	OrderID string `json:"order_id"`
	Cents   int    `json:"cents"`
}

// shop has ordinary Watermill handlers. They know nothing of Sekali or of duplicates, and only pass on msg.Context().
type shop struct{ db *sql.DB }

// addHandlers needs a subscriber that gives each handler a copy. On a broker, each has its own queue or consumer group.
func (s shop) addHandlers(router *message.Router, sub message.Subscriber, pub message.Publisher) {
	router.AddConsumerHandler("stock", "orders", sub, s.reserve)
	router.AddHandler("billing", "orders", sub, "invoices", pub, s.bill)
	router.AddConsumerHandler("revenue", "invoices", sub, s.book)
}

func (s shop) reserve(msg *message.Message) error {
	var o order
	if err := json.Unmarshal(msg.Payload, &o); err != nil {
		return err
	}

	_, err := s.db.ExecContext(msg.Context(), "UPDATE stock SET n = n - 1 WHERE item = ?", o.Item)
	return err
}

// bill returns an invoice, which is published only if its row commits.
func (s shop) bill(msg *message.Message) ([]*message.Message, error) {
	var o order
	if err := json.Unmarshal(msg.Payload, &o); err != nil {
		return nil, err
	}

	if _, err := s.db.ExecContext(msg.Context(), "INSERT INTO invoices VALUES (?, ?)", o.ID, o.Cents); err != nil {
		return nil, err
	}

	payload, err := json.Marshal(invoice{OrderID: o.ID, Cents: o.Cents})
	if err != nil {
		return nil, err
	}
	return []*message.Message{message.NewMessage(watermill.NewUUID(), payload)}, nil
}

func (s shop) book(msg *message.Message) error {
	var i invoice
	if err := json.Unmarshal(msg.Payload, &i); err != nil {
		return err
	}

	_, err := s.db.ExecContext(msg.Context(), "UPDATE revenue SET cents = cents + ?", i.Cents)
	return err
}
