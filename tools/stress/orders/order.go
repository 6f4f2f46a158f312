package main

import "fmt"

// items that the shop sells. They are few, so that processes write the same rows.
const items = 100

// order is the event that the producer publishes.
type order struct {
	ID   int    `json:"id"`
	Item string `json:"item"`
	Gift bool   `json:"gift,omitempty"`
}

// newOrder returns an order of a run that has this many messages and gifts.
func newOrder(id, messages, gifts int) order {
	// The gifts are spread evenly.
	gift := id*gifts/messages < (id+1)*gifts/messages
	return order{ID: id, Item: itemName(id % items), Gift: gift}
}

func itemName(n int) string { return fmt.Sprintf("item-%02d", n) }

// eventID returns the key of an order. It is the same in every copy.
func (o order) eventID() string { return fmt.Sprintf("order-%d", o.ID) }

// copies returns how often the producer sends an order: a third of them twice.
func (o order) copies() int {
	if o.ID%3 == 0 {
		return 2
	}
	return 1
}
