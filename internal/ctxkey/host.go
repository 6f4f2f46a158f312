package ctxkey

import "context"

type hostKey struct{}

// WithHost names the virtual host of a consumer that is being registered.
func WithHost(ctx context.Context, host string) context.Context {
	return context.WithValue(ctx, hostKey{}, host)
}

// HostOf returns the host of WithHost, or "".
func HostOf(ctx context.Context) string {
	host, _ := ctx.Value(hostKey{}).(string)
	return host
}
