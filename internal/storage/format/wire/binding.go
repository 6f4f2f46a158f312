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
