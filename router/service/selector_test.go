package service_test

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestASelectorIsRefusedOnRabbitMQAndIgnoredInProcess(t *testing.T) {
	t.Parallel()
	log := new(testkit.Log)
	on := func(url string) *service.App {
		app := open(t, sqlite(t), url, service.Config{Name: "shop", Logger: log.Logger()})
		service.Handle(app, service.Topic[Order]{Name: "orders"}, ignore, service.Options{Selector: "JMSType = 'paid'"})
		return app
	}

	if start(t, on(service.InProcess)); strings.Contains(log.String(), "Selector") {
		t.Errorf("it warns: %s", log)
	}
	err := on("amqp://" + testkit.ClosedAddress(t)).Run(t.Context())
	if err == nil || !strings.Contains(err.Error(), "remove Selector") {
		t.Errorf("on RabbitMQ: %v", err)
	}
}
