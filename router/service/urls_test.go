package service_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func openAtURL(t *testing.T, url string) (*service.App, error) {
	db := sqliteinbox.Database(testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite")), sqliteinbox.Config{})
	c := service.Config{Name: "stock", Migrate: true, Logger: new(testkit.Log).Logger()}
	c.Router.StartTimeout = time.Hour

	return service.Open(t.Context(), db, url, c)
}

func TestOpenTranslatesTheURLsOfOtherClients(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]string{
		"failover:(stomp+ssl://a:1,stomp+ssl://b:2)?randomize=false": "stomp+ssl://user:xxxxx@a:1,b:2;",
		"tcp://a:61616?jms.password=hunter2":                         "stomp://user:xxxxx@a:61613;",
		"ssl://a:61617":                                              "stomp+ssl://user:xxxxx@a:61614;",
		"(tcp://a:61616,tcp://b:61616)?ha=true":                      "artemis://user:xxxxx@a:61616,b:61616,",
		"tcp://hunter2:hunter2@a:61616":                              "artemis://user:xxxxx@HOST:PORT",
		"kafka+ssl://ada:hunter2@a":                                  `import _ "github.com/sekali-mq/sekali/router/kafka"`,
		"artemis://ada:hunter2@a":                                    `import _ "github.com/sekali-mq/sekali/router/artemis"`,
		"127.0.0.1:9092":                                             "kafka://",
		"hunter2:hunter2@a:9092,b:9092":                              "kafka://",
		"nats://ada:hunter2@a":                                       "package pubsub",
	} {
		_, err := openAtURL(t, url)
		if text := fmt.Sprint(err); !strings.Contains(text, want) || strings.Contains(text, "hunter2") {
			t.Errorf("%s: got %s\nwant %s, and no password", url, text, want)
		}
	}
}

func TestAMQPOnAJMSBrokerEndsAtOnceWithTheURLToUse(t *testing.T) {
	for want, url := range map[string]func(t *testing.T) string{
		"artemis://": func(t *testing.T) string { return strings.Replace(testkit.ArtemisURL(t), "artemis", "amqp", 1) },
		"artemis+ssl://": func(t *testing.T) string {
			return strings.Replace(testkit.ArtemisTLSURL(t), "artemis+ssl", "amqps", 1) + "?cacertfile=" + testkit.ArtemisCA(t)
		},
		"stomp://": func(t *testing.T) string { return strings.Replace(testkit.ActiveMQOpenWireURL(t), "tcp", "amqp", 1) },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			app, err := openAtURL(t, url(t))
			testkit.Must(t, err)
			defer func() { testkit.Must(t, app.Close()) }()
			service.Handle(app, service.Topic[int]{Name: "orders"}, func(context.Context, int) error { return nil }, service.Options{})

			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			testkit.Says(t, fmt.Sprint(app.Run(ctx)), "no RabbitMQ", want)
		})
	}
}
