package identity

// RequestRule is the key rule of a consumer that serves HTTP requests. It is stored in the registry.
const RequestRule = "http:idempotency-key"

// OncePrefix begins the consumer of each name of App.Once. It is stored. Such a consumer has RequestRule, because it has
// no queue either: nothing waits while it is absent, and no recovery replays its work.
const OncePrefix = "once:"

// EndpointName is the default name of the consumer that serves the HTTP requests of a service.
func EndpointName(service string) string { return service + ".http" }

// JSONHash returns a hash that is equal for equal JSON documents. Any other body counts as bytes.
func JSONHash(body []byte) []byte {
	var c canonical
	if c.document(body) {
		return append(Fingerprint(c.out), 'j')
	}
	return Fingerprint(body)
}
