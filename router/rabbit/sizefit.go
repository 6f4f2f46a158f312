package rabbit

// unsettledBytes is how much a consumer without an order takes from its queue. More would only fill its spool.
const unsettledBytes = 256 << 20

// sizeFit lowers the prefetch of a concurrent subscription while its messages are large. It belongs to the goroutine that
// takes deliveries.
type sizeFit struct {
	configured int // SubscriberConfig.Prefetch
	prefetch   int // between 1 and configured
	small      int // deliveries in a row that would allow a larger prefetch
}

// resize reports whether the consumer needs another prefetch, because messages have become larger, or
// smaller for a while.
func (f *sizeFit) resize(size int) bool {
	fits := max(1, min(f.configured, unsettledBytes/max(1, size)))
	f.small++
	if fits <= f.prefetch {
		f.small = 0
	}
	if fits >= f.prefetch && f.small <= f.configured {
		return false
	}
	f.prefetch = fits
	f.small = 0
	return true
}
