//go:build long

package formats

import "testing"

// The tests of formats 4 and 5 cover these programs in make test-full.
func TestEarlierProgramsOfFormat6Continue(t *testing.T) {
	continueOnRabbitMQ(t, release6)
	onKafka(t, release6+"/lanes", recording.continueLanes)
}
