package producers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	_ "github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	requests = 20
	class    = "sekali.Spring$Order"
	item     = "lämp 📦"

	converted = "Order[id=o-%d, item=%s]"
)

type springOrder struct {
	ID   string `json:"id"`
	Item string `json:"item"`
}

// platform is a broker, and the way in which Spring uses it.
type platform struct {
	name, template string
	url, javaURL   func(testing.TB) string // javaURL defaults to the result of url
	typeHeader     string
	patterns       []string
	rawPrefix      string // says that the default converter gives bytes, and no String
}

var jmsPatterns = []string{"temporary queue", "correlation ID", "message ID"}

var platforms = []platform{
	{
		name: "RabbitMQ", template: "rabbit", url: testkit.NewVirtualHost, typeHeader: "__TypeId__", rawPrefix: "bytes ",
		patterns: []string{"direct reply-to", "temporary queue", "fixed queue", "exchange and key"},
	},
	{
		name: "ActiveMQ", template: "activemq", url: testkit.ActiveMQ6URL, javaURL: testkit.ActiveMQ6OpenWireURL,
		typeHeader: "_type", patterns: jmsPatterns,
	},
	{name: "Artemis", template: "artemis", url: testkit.ArtemisURL, typeHeader: "_type", patterns: jmsPatterns},
}

func TestSpringGetsItsRepliesAndReadsOurEvents(t *testing.T) {
	testkit.FullOnly(t)
	testkit.RabbitMQ(t) // without servers, no JVM starts
	spring := startJVM(t)

	for _, p := range platforms {
		t.Run(p.name, func(t *testing.T) {
			j := job{Template: p.template, Broker: p.url(t), Queue: testkit.Name(t)}
			app := p.serve(t, j.Broker, j.Queue)
			if p.javaURL != nil {
				j.Broker = p.javaURL(t)
			}

			gets := func(pattern, format string, count int) {
				j.Pattern, j.Count = pattern, count
				spring.gets(t, j, format)
			}
			for _, pattern := range p.patterns {
				gets(pattern, converted, requests)
			}

			j.Queue += ".shipped"
			shipped := p.topic(j.Queue)
			shipped.ConsumerDeclares = true
			for pattern, format := range map[string]string{
				"JSON converter": converted, "default converter": p.rawPrefix + `{"id":"o-%d","item":"%s"}`,
			} {
				testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
					return shipped.Publish(ctx, app, springOrder{"o-0", item})
				}))
				gets(pattern, format, 1)
			}
		})
	}
	t.Run("letters", func(t *testing.T) { testLetters(t, spring) })
	t.Run("Kafka", func(t *testing.T) { testKafka(t, spring) })
}

// gets runs a job as a subtest. format makes each expected value of its number and the item.
func (v jvm) gets(t *testing.T, j job, format string) {
	t.Run(j.Pattern, func(t *testing.T) {
		var want []string
		for n := range j.Count {
			want = append(want, fmt.Sprintf(format, n, item))
		}
		if got := v.run(t, j); !slices.Equal(got, want) {
			t.Errorf("Spring got %q, want %q", got, want)
		}
	})
}

func (p platform) topic(name string) service.Topic[springOrder] {
	return service.Topic[springOrder]{Name: name, Type: class, TypeFrom: "header:" + p.typeHeader}
}

// serve starts a service that replies to the requests of a queue, and to some only after a retry.
func (p platform) serve(t *testing.T, url, queue string) *service.App {
	var log testkit.Log
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(&log)
		}
	})

	config := service.Config{Name: "stock", Migrate: true, Logger: log.Logger()}
	config.Router.Stack.Delays = []time.Duration{10 * time.Millisecond}
	db := sqliteinbox.Database(testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite")), sqliteinbox.Config{})
	app, err := service.Open(t.Context(), db, url, config)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	var runs atomic.Int32
	service.Handle(app, p.topic(queue), func(ctx context.Context, o springOrder) error {
		if runs.Add(1)%10 == 0 {
			return errors.New("not now")
		}
		return p.topic(service.Header(ctx, "amqp-reply-to")).Publish(ctx, app, springOrder{o.ID, item})
	}, service.Options{})

	testkit.Serve(t, app)

	return app
}
