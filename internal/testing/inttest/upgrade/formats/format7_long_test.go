//go:build long

package formats

import "testing"

// The tests of formats 4 to 6 cover these programs in make test-full.
func TestEarlierProgramsOfFormat7Continue(t *testing.T) {
	continueOnRabbitMQ(t, release7)
	onKafka(t, release7+"/lanes", recording.continueLanes)
	onKafka(t, release7+"/takeover", recording.continueTakeOver)
	onMigrated(t, release7+"/watermill", continueWatermill)
}
