//go:build long

package crashes

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Each driver writes first marks in its own way. On MySQL, a crash also leaves the marks of finished messages behind.
func TestOneKafkaRecordCrashesTheProcessOnOtherDrivers(t *testing.T) {
	t.Parallel()
	for _, driver := range []string{"postgres", "mysql"} {
		t.Run(driver, func(t *testing.T) {
			url := testkit.KafkaURL(t) + "?start=oldest&session_timeout=3s"
			t.Parallel()
			scenario{Broker: url, Driver: driver, Messages: 200, Poison: []int{195, 100}, RecordKeys: 10}.run(t, 12)
		})
	}
}
