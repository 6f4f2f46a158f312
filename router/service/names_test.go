package service_test

import (
	"net/http"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// serviceOn opens a service with a handler for each topic. Without a URL, it is on a broker like that of package pubsub.
func serviceOn(t *testing.T, db inbox.Database, url string, c service.Config, topics ...string) (*service.App, *testkit.Log) {
	log := new(testkit.Log)
	c.Logger, c.Migrate = log.Logger(), true

	var app *service.App
	if url != "" {
		app = open(t, db, url, c)
	} else {
		var err error
		app, err = service.OpenOn(t.Context(), db, renaming{inprocess.NewRouted(inprocess.Routes{}, c.Logger), "." + c.Name}, c)
		testkit.Must(t, err)
		t.Cleanup(func() { app.Close() })
	}
	for _, topic := range topics {
		service.Handle(app, service.Topic[Order]{Name: topic}, ignore, service.Options{})
	}

	return app, log
}

// forKeepSent returns a database that can keep sent messages.
func forKeepSent(t *testing.T) inbox.Database {
	return pginbox.Database(testkit.Pool(t, "pgx", testinbox.NewServiceSource(t, "postgres")), pginbox.Config{})
}

func TestAnotherNameIsRefusedUnlessItIsASecondService(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, c := range map[string]struct {
		url    func(testing.TB) string
		db     func(*testing.T) inbox.Database
		config func(name string) service.Config
	}{
		"RabbitMQ":    {testkit.NewVirtualHost, sqlite, func(string) service.Config { return service.Config{PubSub: true, Router: fewQueues()} }},
		"ActiveMQ":    {testkit.ActiveMQURL, sqlite, func(string) service.Config { return service.Config{PubSub: true} }},
		"the adapter": {func(testing.TB) string { return "" }, sqlite, func(string) service.Config { return service.Config{} }},
		"own queue names with KeepSent": {testkit.NewVirtualHost, forKeepSent, func(name string) service.Config {
			c := ownQueueNames()
			c.KeepSent, c.Router.Topics.Queue = service.Day, func(topic string) string { return name + "-" + topic }
			return c
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, url, topic := c.db(t), c.url(t), testkit.Name(t)
			named := func(name, topic string, alongside ...string) *service.App {
				config := c.config(name)
				config.Name, config.Alongside = name, alongside
				app, _ := serviceOn(t, db, url, config, topic)
				return app
			}

			start(t, named("stock", topic))()
			for range 2 { // a refused start leaves nothing that lets the next one pass
				wantRefusedStart(t, named("warehouse", topic, "mail"), `set Name back to "stock"; if they are two, add "stock" to Alongside`)
			}
			start(t, named("audit", testkit.Name(t)))()
			start(t, named("mail", topic, "stock"))()
			start(t, named("stock", topic))()
		})
	}
}

func TestOtherTopicsAreRefusedUnlessBothQueuesStay(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db, url := forKeepSent(t), testkit.NewVirtualHost(t)
	on := func(exchange string, alongside ...string) *service.App {
		c := withTopics(rabbit.TopicExchange(exchange, "shop"))
		c.KeepSent, c.Alongside = service.Day, alongside
		return shopOn(t, db, url, c, "orders")
	}

	start(t, on("eu"))()
	wantRefusedStart(t, on("us", "shop"), "sekali inbox rename 'shop.orders@eu' 'shop.orders@us'")
	start(t, on("us", "shop.orders@eu"))()
}

func TestAnotherNameDoesNotForgetTheKeysOfRequests(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	posts := func(name, consumer, want string) *service.App {
		t.Helper()
		app, _ := serviceOn(t, db, service.InProcess, service.Config{Name: name})
		c := asAlice
		c.Name = consumer
		created := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusCreated) })
		if got := postWithKey(app.Idempotent(c)(created), "k"); got != want {
			t.Errorf("%s answered %q, want %q", name, got, want)
		}
		return app
	}

	posts("stock", "", "201 ")
	wantRefusedStart(t, posts("warehouse", "", "500 "), `name it "stock" again; if they are two, set Name in endpoint.Config`)
	posts("mail", "mail.http", "201 ")
	posts("stock", "", "201 true")
}

func TestAHandlerThatIsAddedAfterTheAdoptionDoesNotObserve(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, pubSub := range map[string]bool{"with PubSub": true, "without PubSub": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const fix = "remove Router.Stack.Mode"
			db, url := sqlite(t), testkit.NewVirtualHost(t)
			var alongside []string
			in := func(mode inbox.Mode, topics ...string) (*service.App, *testkit.Log) {
				c := service.Config{Name: "shop", PubSub: pubSub, Alongside: alongside, Router: fewQueues()}
				c.Router.Stack.Mode = mode
				return serviceOn(t, db, url, c, topics...)
			}
			starts := func(mode inbox.Mode, topics ...string) *inbox.Inbox {
				app, log := in(mode, topics...)
				if start(t, app)(); log.Count(fix) > 0 {
					t.Errorf("%q warn: %s", topics, log)
				}
				return app.Inbox()
			}

			starts(inbox.Enforce, "a")
			starts(inbox.Observe, "a", "b") // an adoption begins
			box := starts(inbox.Observe, "a", "b", "c")
			consumers, err := box.Consumers(t.Context())
			testkit.Must(t, err)
			for _, c := range consumers {
				_, err := box.Change(t.Context(), c.Name, inbox.Change{Mode: new(inbox.Enforce)}, inbox.Note{Who: "ada", Why: "adopted"})
				testkit.Must(t, err)
			}
			starts(inbox.Observe, "a", "b", "c")

			app, _ := in(inbox.Observe, "a", "b", "c", "d")
			wantRefusedStart(t, app, fix)

			consumers, err = starts(inbox.Enforce, "a", "b", "c", "d").Consumers(t.Context())
			testkit.Must(t, err)
			for _, c := range consumers {
				alongside = append(alongside, c.Name)
			}
			starts(inbox.Observe, "e") // with an Open of its own
		})
	}
}
