//go:build long

package cli

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// replicas is a service whose instances are processes, because status knows an instance by its process ID.
type replicas struct {
	t                     *testing.T
	transport, dsn, topic string
	broker                string
}

func newReplicas(t *testing.T, transport string) *replicas {
	r := &replicas{t: t, transport: transport, topic: testkit.Name(t)}
	switch transport {
	case "Kafka":
		r.broker = testkit.KafkaURL(t)
		r.topic = kafkakit.Topic(t, kafkakit.Client(t, r.broker), 4)
	case "Artemis":
		r.broker = testkit.ArtemisURL(t)
	default:
		r.broker = testkit.NewVirtualHost(t)
	}
	r.dsn = testkit.NewPostgresDatabase(t)

	return r
}

// start runs an instance, and returns its name once status lists it.
func (r *replicas) start(dsn, broker string) (name string, kill func()) {
	cmd := exec.CommandContext(r.t.Context(), os.Args[0], "-test.run=^TestReplica$")
	cmd.Env = append(os.Environ(), "SEKALI_TEST_REPLICA="+strings.Join([]string{r.transport, dsn, broker, r.topic}, " "))
	testkit.Must(r.t, cmd.Start())
	kill = func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
	r.t.Cleanup(kill)

	host, err := os.Hostname()
	testkit.Must(r.t, err)
	name = fmt.Sprint(host, "/", cmd.Process.Pid)
	r.await("it runs", time.Minute, func(s result) bool { return s.exit == exitDone && strings.Contains(s.out, name) })

	return name, kill
}

// await waits until status shows something, both with and without the broker's URL.
func (r *replicas) await(what string, limit time.Duration, shows func(result) bool) {
	r.t.Helper()
	began := time.Now()
	for _, env := range [][]string{{"SEKALI_BROKER_URL=" + r.broker}, nil} {
		operator := caller{t: r.t, env: append(env, "SEKALI_INBOX="+r.dsn)}
		status := operator.call("status")
		for !shows(status) {
			if time.Since(began) > limit {
				r.t.Fatalf("not within %s: %s\n%s", limit, what, status.both)
			}
			time.Sleep(2 * time.Second) // each call opens connections
			status = operator.call("status")
		}
		r.t.Logf("%s, after %s:\n%s", what, time.Since(began).Round(time.Second), status.both)
	}
}

// TestReplica is the program of one instance. It sends itself two messages a second.
func TestReplica(t *testing.T) {
	settings := strings.Fields(os.Getenv("SEKALI_TEST_REPLICA"))
	if len(settings) == 0 {
		return
	}
	transport, dsn, broker := settings[0], settings[1], settings[2]
	orders := service.Topic[int]{Name: settings[3], EventID: strconv.Itoa}

	app := openReplica(t, transport, dsn, broker)
	if transport == ownSubscriber {
		runOwnSubscriber(t, app, broker, orders.Name)
		return
	}

	publish := func(ctx context.Context, n int) error { return orders.Publish(ctx, app, n) }
	if transport == "sekaliamqp" {
		config := wamqp.NewDurableQueueConfig(broker)
		events := app.Publisher("events", opened(t, sekaliamqp.NewPublisher, config))
		publish = func(ctx context.Context, n int) error {
			return events.Publish(orders.Name, message.NewMessageWithContext(ctx, strconv.Itoa(n), nil))
		}
		router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
		testkit.Must(t, err)
		router.AddConsumerHandler("reserve", orders.Name, opened(t, sekaliamqp.NewSubscriber, config),
			func(*message.Message) error { return nil })
	} else {
		service.Handle(app, orders, func(context.Context, int) error { return nil }, service.Options{})
	}
	testkit.Must(t, app.Start(t.Context()))

	for now := range time.Tick(time.Second / 2) {
		_ = app.InTx(t.Context(), func(ctx context.Context) error { return publish(ctx, int(now.UnixNano())) }) // it may be cut off
	}
}

func openReplica(t *testing.T, transport, dsn, broker string) *service.App {
	db := pginbox.Database(testkit.Pool(t, "pgx", dsn), pginbox.Config{})
	config := service.Config{Name: "stock", Migrate: true, Keep: 30 * service.Day, Logger: silent.Logger}
	if transport == "sekaliamqp" || transport == ownSubscriber {
		broker = service.Watermill
		config.Lane = service.NoLane
	}
	if transport != "Kafka" {
		app, err := service.Open(t.Context(), db, broker, config)
		testkit.Must(t, err)
		return app
	}

	link, err := url.Parse(broker)
	testkit.Must(t, err)
	throughLink := kgo.Dialer(func(ctx context.Context, network, _ string) (net.Conn, error) { // Kafka advertises its own address
		return new(net.Dialer).DialContext(ctx, network, link.Host)
	})
	cluster, err := kafka.New(broker, kafka.Config{Service: config.Name, ClientOptions: []kgo.Opt{throughLink}, Logger: silent.Logger})
	testkit.Must(t, err)
	app, err := service.OpenOn(t.Context(), db, cluster, config)
	testkit.Must(t, err)

	return app
}

const ownSubscriber = "rabbit.NewSubscriber"

// runOwnSubscriber publishes nothing, so only the subscriber can notice that the broker is lost.
func runOwnSubscriber(t *testing.T, app *service.App, broker, queue string) {
	conn, err := rabbit.NewConnection(broker, rabbit.ConnectionConfig{Logger: silent.Logger})
	testkit.Must(t, err)
	subscriber, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: new(rabbit.Topology)})
	testkit.Must(t, err)
	router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	testkit.Must(t, err)
	router.AddConsumerHandler("reserve", queue, subscriber, func(*message.Message) error { return nil })
	testkit.Must(t, app.Run(t.Context()))
}

func TestStatusSeesTheLostBrokerOfRabbitsSubscriberUnderNewRouter(t *testing.T) {
	t.Parallel()
	r := newReplicas(t, ownSubscriber)
	broker, loseBroker := testkit.VanishingLink(t, r.broker)
	victim, _ := r.start(r.dsn, broker)

	loseBroker()
	r.await("a problem names it", 75*time.Second, func(s result) bool {
		return s.exit == exitLeft && strings.Contains(s.errText, victim) && strings.Contains(s.errText, "has had no broker")
	})
}

var replicaTransports = []string{"RabbitMQ", "sekaliamqp", "Kafka", "Artemis"}

func TestStatusNamesTheOneOfTwoInstancesThatIsCutOff(t *testing.T) {
	t.Parallel()
	for _, transport := range replicaTransports {
		for _, lost := range []string{"database", "broker", "database and broker"} {
			t.Run(transport+"/"+lost, func(t *testing.T) {
				t.Parallel()
				r := newReplicas(t, transport)
				dsn, loseDatabase := testkit.VanishingLink(t, r.dsn)
				broker, loseBroker := testkit.VanishingLink(t, r.broker)
				r.start(r.dsn, r.broker)
				victim, _ := r.start(dsn, broker)

				if strings.Contains(lost, "database") {
					loseDatabase()
				}
				if strings.Contains(lost, "broker") {
					loseBroker()
				}
				r.await("a problem names it", 75*time.Second, func(s result) bool {
					return s.exit == exitLeft && strings.Contains(s.errText, victim)
				})

				staysConnected := lost == "database" && (transport == "Kafka" || transport == "Artemis")
				if staysConnected {
					r.await("it may hold messages", 2*time.Minute, func(s result) bool {
						return s.exit == exitLeft && strings.Contains(s.errText, "the broker still counts it")
					})
				}
			})
		}
	}
}

func TestStatusForgetsAKilledInstanceThatWasReplaced(t *testing.T) {
	t.Parallel()
	for _, transport := range replicaTransports {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			r := newReplicas(t, transport)
			r.start(r.dsn, r.broker)
			victim, kill := r.start(r.dsn, r.broker)
			kill()
			r.await("a problem names it", time.Minute, func(s result) bool { return strings.Contains(s.errText, victim) })

			r.start(r.dsn, r.broker)
			r.await("it is no problem", time.Minute, func(s result) bool { return s.exit == exitDone })
			r.await("it is not mentioned", 3*time.Minute, func(s result) bool {
				return s.exit == exitDone && !strings.Contains(s.both, victim)
			})
		})
	}
}
