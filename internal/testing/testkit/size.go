package testkit

// Size returns quick, or long if the tests were built with the tag "long". A stress test uses it for its number of
// messages, kills or variants, so that "make test" runs a small version of it.
func Size[T any](quick, long T) T {
	if isLong {
		return long
	}
	return quick
}
