//go:build long

package formats

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
)

// The tests of format 4 cover these programs in make test-full.
func TestProgramsOnRabbitMQOfFormat5Continue(t *testing.T) {
	beforeAndAfterMigrate(t, release5, func(t *testing.T, r recording, d shop.Database) { r.checkAll(t, d, shop.VirtualHost) })
	beforeAndAfterMigrate(t, release5+"/service", continueService)
	beforeAndAfterMigrate(t, release5+"/kept", continueKept)
	eachRecording(t, release5+"/recovering", continueRecovery)
}
