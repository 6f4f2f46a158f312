package artemis

// Transport and NewTransport give the tests the optional interfaces without broker.As.
type Transport = transport

var NewTransport = newTransport
