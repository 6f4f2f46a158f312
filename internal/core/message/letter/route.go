package letter

import "context"

// Package sekaliamqp drops an event that no queue takes, as watermill-amqp does. That must not happen to a message whose
// only other copy is deleted after the publish. The application's decorators can stand between Sekali and that
// publisher, and they pass on only the message, so the demand is in the message's context.

type routeKey struct{}

// RequireRoute marks the context of a message whose publish must fail if no queue takes it.
func RequireRoute(ctx context.Context) context.Context {
	return context.WithValue(ctx, routeKey{}, true)
}

// RequiresRoute reports whether ctx has the mark of RequireRoute.
func RequiresRoute(ctx context.Context) bool { return ctx.Value(routeKey{}) != nil }
