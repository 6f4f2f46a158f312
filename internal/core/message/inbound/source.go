package inbound

import "context"

// Source is a delivery before its handler runs. Package calls decides by it whether the handler may run at all.
type Source interface {
	// Header is that of inbox.Message.
	Header(name string) (any, bool)
	// Received returns the message as Watermill has it. It must not be changed.
	Received() Received
}

// Received is a message as it arrived. It is a Source.
type Received struct {
	UUID     string
	Metadata map[string]string
	Body     []byte
}

// Header implements Source.
func (r Received) Header(name string) (any, bool) {
	text, ok := r.Metadata[name]
	return text, ok
}

// Received implements Source.
func (r Received) Received() Received { return r }

type sourceKey struct{}

// WithSource returns the context for the claim of a delivery.
func WithSource(ctx context.Context, s Source) context.Context {
	return context.WithValue(ctx, sourceKey{}, s)
}

// SourceOf returns nil if the user's own code calls Inbox.Do.
func SourceOf(ctx context.Context) Source {
	s, _ := ctx.Value(sourceKey{}).(Source)
	return s
}
