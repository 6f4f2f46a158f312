package identity

import "github.com/sekali-mq/sekali/middleware/inbox/driver"

// TypeLabel tells an operator which event a message is. route is its routing key or topic, and kind is its declared type.
// Either may be empty. With a topic exchange, the route names the event, as in "order.paid". A topic with several types
// gives "orders (paid)". A route that only repeats the name of the queue is left out.
func TypeLabel(route, queue, kind string) string {
	if route == queue {
		route = ""
	}

	switch {
	case kind == "", kind == route, kind == AMQP10Type:
		return route
	case route == "":
		return kind
	}
	return route + " (" + kind + ")"
}

// LogAttrs returns the attributes that name a message in a line of the log, followed by more.
func LogAttrs(c driver.Claim, more ...any) []any {
	attrs := []any{"consumer", c.Consumer, "key", c.Key}
	if c.Type != "" {
		attrs = append(attrs, "type", c.Type)
	}
	if c.Lane != "" {
		attrs = append(attrs, "lane", c.Lane)
	}
	return append(attrs, more...)
}
