package sqldb

// EarlyClaimer is a driver.Session beside whose commit the consumer's next transaction may begin.
type EarlyClaimer interface {
	// AllowsEarlyClaim reports whether such a transaction would behave like one that begins after the commit. It must see that
	// commit, and no hook or wrapper of the user may expect the values of the next message's context.
	AllowsEarlyClaim() bool
}

var forceEarly string // make test-early sets it with the linker

// EarlyClaimsForced reports whether a test wants each early claim that is safe, even if it does not pay.
func EarlyClaimsForced() bool { return forceEarly != "" }
