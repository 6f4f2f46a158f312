//go:build long

package databases_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	_ "github.com/sekali-mq/sekali/router/kafka"
)

func TestTheResetRecipeOnKafka(t *testing.T) {
	t.Parallel()
	broker := testkit.KafkaURL(t)
	s := newTestedShop(t)

	t.Run("the first start", func(t *testing.T) {
		app, err := s.startAsItIs(t, broker)
		testkit.Must(t, err)
		s.order(t, app)
	})
	s.config.Migrate = false
	t.Run("the same group is ahead of empty tables", func(t *testing.T) {
		testkit.Exec(t, s.db, emptyTables)
		_, err := s.startAsItIs(t, broker)
		testkit.Must(t, err)
		s.log.Line(t, "is stopped at offset", "new group in the URL")
	})
	for range 2 {
		t.Run("the recipe", func(t *testing.T) {
			s.order(t, startFresh(t, s.db, broker, s.config, s.addHandlers))
		})
	}
}
