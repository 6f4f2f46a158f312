//go:build long

package formats

import "testing"

// The tests of formats 4 to 7 cover these programs in make test-full.
func TestEarlierProgramsOfFormat8Continue(t *testing.T) {
	continueOnRabbitMQ(t, release8)
	onKafka(t, release8+"/lanes", recording.continueLanes)
	onKafka(t, release8+"/takeover", recording.continueTakeOver)
	onMigrated(t, release8+"/watermill", continueWatermill)
	onMigrated(t, release8+"/holds", continueHolds)
}
