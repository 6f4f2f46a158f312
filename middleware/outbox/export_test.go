package outbox

// TakeWake reports whether Wake was called since the last time. No relay may run.
func (o *Outbox) TakeWake() bool {
	select {
	case <-o.woken:
		return true
	default:
		return false
	}
}
