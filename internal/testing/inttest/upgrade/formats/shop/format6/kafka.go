package format6

import (
	"strings"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
)

// OldGroup is the consumer group of a program without Sekali.
const OldGroup = "legacy"

// TakeOverURL makes the program of package format5 continue where OldGroup has stopped.
func TakeOverURL(k *format5.Kafka) string {
	return strings.Replace(k.URL, "start=newest", "start=group:"+OldGroup+"&session_timeout=6s", 1)
}
