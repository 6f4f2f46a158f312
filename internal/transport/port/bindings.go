package port

import (
	"context"
	"math"
	"time"
)

// BindingLocker is the optional interface of a relay's target whose readers bind their topics one after another.
type BindingLocker interface {
	// TryLockBindings keeps starting readers from binding until unlock is called. It returns false if a reader or another
	// relay has the lock. Where the broker allows no such lock, it returns true, and unlock does nothing.
	TryLockBindings(ctx context.Context) (unlock func(), ok bool)
}

// TryLockBindings uses the lock of a publisher or a transport. One that is no BindingLocker needs none.
func TryLockBindings(ctx context.Context, target any) (unlock func(), ok bool) {
	if locker, has := target.(BindingLocker); has {
		return locker.TryLockBindings(ctx)
	}

	return func() {}, true
}

// BindingTimeout returns the limit for declaring a queue with a number of bindings, if one binding has limit. The broker
// writes each of them to its disk in a request of its own, so each further one adds a thirtieth.
func BindingTimeout(limit time.Duration, bindings int) time.Duration {
	extended := float64(limit) * (1 + float64(max(0, bindings-1))/30)
	return max(limit, time.Duration(min(extended, math.MaxInt64/2)))
}
