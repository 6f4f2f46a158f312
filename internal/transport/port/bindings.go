package port

import "context"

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
