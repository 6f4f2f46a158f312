package servicetest_test

import (
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestASettingThatRabbitMQRefusesFailsTheTest(t *testing.T) {
	t.Parallel()
	wrong := config
	wrong.Router.Topology = &rabbit.Topology{QueueType: "lazy"}

	r := &report{TB: t}
	var test sync.WaitGroup
	test.Go(func() { servicetest.New(r, "sqlite", sqliteinbox.Database, schema, wrong, reserving(decrement)) })
	test.Wait()

	mentions(t, r.failure, "would not start", "QueueType")
}
