package rabbit

import "testing"

func TestConsumerTagsSortByAge(t *testing.T) {
	t.Parallel()
	last := nextTag("stock")
	for range 10_000 {
		tag := nextTag("stock")
		if tag <= last {
			t.Fatalf("%s does not sort after %s", tag, last)
		}
		last = tag
	}
}
