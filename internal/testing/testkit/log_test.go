package testkit_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheLoggerRefusesACommandThatWentThroughSprintf(t *testing.T) {
	logger := new(testkit.Log).Logger()
	logger.Info("the disk is at 100%! " + advice.Textf("see %s", advice.Status).String())

	defer func() {
		if recover() == nil {
			t.Error("the line was accepted")
		}
	}()
	logger.Info(fmt.Sprintf("see %s", advice.Status))
}
