package main

import (
	"testing"

	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestRestock(t *testing.T) {
	shop := underFaults(t)
	shop.Deliver(t, servicetest.Send(delivered, Delivery{ID: "d-1", Item: "lamp", Quantity: 10}, "Tenant", "acme"))
}
