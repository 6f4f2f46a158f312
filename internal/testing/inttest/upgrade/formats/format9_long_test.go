//go:build long

package formats

import "testing"

// The tests of formats 4 to 8 cover these programs in make test-full.
func TestEarlierProgramsOfFormat9Continue(t *testing.T) {
	continueOnRabbitMQ(t, release9)
	onKafka(t, release9+"/lanes", recording.continueLanes)
	onKafka(t, release9+"/takeover", recording.continueTakeOver)
	onMigrated(t, release9+"/watermill", continueWatermill)
	onMigrated(t, release9+"/holds", continueHolds)
	onConnected(t, release9+"/stored", continueStored)
	onConnected(t, release9+"/aliases", checkClaimsWithAliases)
	onConnected(t, release9+"/aliases", continueRetriesWithAliases)
	onConnected(t, release9+"/calls", continueOpenCalls)
	onConnected(t, release9+"/aside", continueAside)
}
