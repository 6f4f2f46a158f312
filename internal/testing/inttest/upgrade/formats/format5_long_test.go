//go:build long

package formats

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
)

// The tests of format 4 cover these programs in make test-full.
func TestProgramsOnRabbitMQOfFormat5Continue(t *testing.T) { continueOnRabbitMQ(t, release5) }

func continueOnRabbitMQ(t *testing.T, release string) {
	beforeAndAfterMigrate(t, release, func(t *testing.T, r recording, d shop.Database) { r.checkAll(t, d, shop.VirtualHost) })
	beforeAndAfterMigrate(t, release+"/service", continueService)
	beforeAndAfterMigrate(t, release+"/kept", continueKept)
	eachRecording(t, release+"/recovering", continueRecovery)
}
