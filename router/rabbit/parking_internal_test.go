package rabbit

import "testing"

func TestParkedDeliveriesAreLimitedInNumberAndSize(t *testing.T) {
	for size, want := range map[int]int{1: parkedMessages, parkedBytes / 8: 8, 2 * parkedBytes: 1} {
		var p parking
		spots, parked := make([]spot, parkedMessages+1), 0
		for i := range spots {
			spots[i].size = size
			p.enter(&spots[i], func() { parked++ })
			p.enter(&spots[i], func() { t.Error("a delivery was parked twice") })
		}
		if parked != want {
			t.Errorf("%d deliveries of %d bytes are parked, want %d", parked, size, want)
		}

		p.leave(&spots[0])
		p.enter(&spots[0], func() { t.Error("a settled delivery was parked") })
		p.enter(&spots[want], func() { parked++ })
		if parked != want+1 {
			t.Errorf("the place of a settled delivery of %d bytes is not free", size)
		}
	}
}
