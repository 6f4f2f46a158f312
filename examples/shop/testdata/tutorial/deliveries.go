package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"

	"github.com/sekali-mq/sekali/router/service"
)

type Delivery struct {
	ID       string `json:"id"`
	Item     string `json:"item"`
	Quantity int    `json:"quantity"`
}

var delivered = service.Topic[Delivery]{Name: "deliveries"}

// restock is the message handler.
func (s *shop) restock(ctx context.Context, d Delivery) error {
	found, err := s.changes(ctx, "UPDATE stock SET n = n + $1 WHERE tenant = $2 AND item = $3", d.Quantity, tenant(ctx), d.Item)
	if err != nil {
		return err
	}
	if !found {
		return service.Permanent(fmt.Errorf("unknown item %s", d.Item))
	}

	log.Printf("restocked %s: +%d", d.Item, d.Quantity)
	return nil
}

// postDelivery plays the supplier: each request publishes a message.
func (s *shop) postDelivery(w http.ResponseWriter, r *http.Request) {
	var d Delivery
	if err := json.NewDecoder(r.Body).Decode(&d); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	err := s.app.InTx(r.Context(), func(ctx context.Context) error { return delivered.Publish(ctx, s.app, d) })
	respond(w, http.StatusAccepted, status{ID: d.ID, State: "published"}, err)
}
