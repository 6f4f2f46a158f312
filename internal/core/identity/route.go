package identity

import (
	"crypto/sha256"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// One event can come by two routes, so no fingerprint covers the route. But a consumer may declare that a part of the
// route is the message's type, as with the routing keys order.placed and order.paid. Its claims then have that part among
// the types of their content prints, and their fingerprints stay those that earlier releases compute.

// routeHeaders are the parts of a route, with their places in a content print. The numbers are stored. Older releases
// skip them.
var routeHeaders = [...]struct {
	place byte
	name  string
}{
	{11, wire.MetadataRoutingKey},
	{12, wire.MetadataExchange},
	{13, wire.RecordKey},
}

// AppendRoute appends all parts of a message's route to a content print without an Origin. Only the parts that the other
// print has, too, are compared.
func AppendRoute(content []byte, m Headers) []byte {
	return appendRoute(content, m, func(string) bool { return true })
}

// AppendRouteType is AppendRoute for the parts that a consumer's rule for types names.
func AppendRouteType(content []byte, m Headers, rule string) []byte {
	rule = strings.ToLower(rule)
	return appendRoute(content, m, func(name string) bool { return strings.Contains(rule, name) })
}

func appendRoute(content []byte, m Headers, wanted func(name string) bool) []byte {
	for _, h := range routeHeaders {
		if text := headerText(m, h.name); text != "" && wanted(h.name) {
			sum := sha256.Sum256([]byte(text))
			content = append(content, h.place)
			content = append(content, sum[:typeBytes-1]...)
		}
	}

	return content
}

// RoutesDiffer compares two routes, each the result of AppendRoute(nil, m). It ignores a part that only one route has.
func RoutesDiffer(a, b []byte) bool { return typesDiffer(a, b, false) }
