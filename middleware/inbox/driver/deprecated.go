package driver

// Held is the former name of Paused.
//
// Deprecated: Use Paused.
func (c Consumer) Held() bool { return c.Paused() }
