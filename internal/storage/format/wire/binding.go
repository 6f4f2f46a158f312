package wire

import (
	"slices"
	"strings"
)

// words splits a routing key. The empty key has none.
func words(key string) []string {
	if key == "" {
		return nil
	}

	return strings.Split(key, ".")
}

// Matches applies the binding of a topic exchange: * is one word, and # any number of them.
func Matches(binding, routingKey string) bool {
	pattern, key := words(binding), words(routingKey)
	rest := make([]bool, len(key)+1) // by i: whether the pattern's tail matches key[i:]
	rest[len(key)] = true

	for _, word := range slices.Backward(pattern) {
		if word == "#" {
			for i := range slices.Backward(key) {
				rest[i] = rest[i] || rest[i+1]
			}
			continue
		}

		for i := range key {
			rest[i] = (word == "*" || word == key[i]) && rest[i+1]
		}
		rest[len(key)] = false
	}

	return rest[0]
}

// Route is an exchange with a routing key, or with the pattern of a binding.
type Route struct{ Key, Exchange string }

// ParseRoute reads the name of a topic in a service with an exchange: "order.paid" is a routing key of that exchange,
// "card.refused@payments" is one of another exchange, and "invoices@" is a queue behind the default exchange.
func ParseRoute(topic, exchange string) Route {
	key, other, qualified := strings.CutLast(topic, "@")
	if !qualified {
		return Route{Key: topic, Exchange: exchange}
	}

	return Route{Key: key, Exchange: other}
}

// String returns the form that ParseRoute reads alike in every service. Subscriptions are stored in it.
func (r Route) String() string { return r.Key + "@" + r.Exchange }

// IsPattern reports whether the key has a wildcard.
func (r Route) IsPattern() bool {
	return slices.ContainsFunc(words(r.Key), func(word string) bool { return word == "*" || word == "#" })
}

// Subscribed are the topics of consumers. Each is a plain name, a pattern, or the String of a Route.
type Subscribed []string

// MayRead reports whether an event of a topic can reach one of the subscriptions. It compares only names and keys,
// because a topic's name need not show its exchange.
func (s Subscribed) MayRead(topic string) bool {
	return slices.ContainsFunc(s, func(subscribed string) bool { return MayRead(subscribed, topic) })
}

// MayRead is Subscribed.MayRead for one subscription.
func MayRead(subscribed, topic string) bool {
	return subscribed == topic || Matches(ParseRoute(subscribed, "").Key, ParseRoute(topic, "").Key)
}

// ArePlain reports whether no subscription has a pattern or an exchange.
func (s Subscribed) ArePlain() bool {
	return !slices.ContainsFunc(s, func(subscribed string) bool { return strings.ContainsAny(subscribed, "@*#") })
}
