//go:build long

package crashes

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/examples/brokers/kafka"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func init() { recipes["kafka"] = kafka.Open }

// After each crash, the group waits for the dead member's session of 10 s. Event 195 is the sixth record.
func TestOneMessageOf200CrashesTheProcessOnTheKafkaRecipe(t *testing.T) {
	t.Parallel()
	address := strings.TrimPrefix(testkit.KafkaURL(t), "kafka://")
	scenario{Recipe: "kafka", Broker: address, Messages: 200, Poison: []int{195}}.run(t, 6)
}
