//go:build long

package formats

import "testing"

// The tests of format 4 cover these programs in make test-full.
func TestProgramsOnRabbitMQOfFormat5Continue(t *testing.T) { continueOnRabbitMQ(t, release5) }

func continueOnRabbitMQ(t *testing.T, release string) {
	onMigrated(t, release+"/service", continueService)
	onMigrated(t, release+"/kept", continueKept)
	eachRecording(t, release+"/recovering", continueRecovery)
}
