//go:build long

package rolling

import (
	"crypto/rand"
	"database/sql"
	"os/exec"
	"strconv"
	"syscall"
	"testing"

	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestWatermillAMQPAndOurPairShareQueueAndClaims(t *testing.T) {
	deployPairBeside(t, "")
}

func TestOldAndNewPairShareQueueAndClaims(t *testing.T) {
	deployPairBeside(t, "pair")
}

// deployPairBeside replaces the release's build by the checkout on package sekaliamqp, and rolls back. The build tags
// choose the Pub/Sub of the release's build.
func deployPairBeside(t *testing.T, tags string) {
	const program = "./converted"
	programs := map[string]string{
		"old": release.BuildInModule(t, release.Previous, program, tags),
		"new": release.BuildInModule(t, release.Checkout, program, "pair"),
	}

	for name, marshaler := range map[string]wmamqp.Marshaler{
		"default": wmamqp.DefaultMarshaler{}, "correlating": wmamqp.CorrelatingMarshaler{},
	} {
		t.Run(name, func(t *testing.T) {
			dsn := testkit.NewPostgresDatabase(t)
			url := testkit.NewVirtualHost(t)
			c := conversion{
				t: t, programs: programs, args: []string{dsn, url, name}, marshaler: marshaler,
				db: testkit.Pool(t, "postgres", dsn), broker: testkit.Dial(t, url),
			}
			testkit.Exec(t, c.db, "CREATE TABLE booked (n INT, build TEXT)", "CREATE TABLE shipped (n INT, build TEXT)")
			c.play()
		})
	}
}

// conversion is the deploy of the program in converted.
type conversion struct {
	t         *testing.T
	programs  map[string]string
	args      []string
	marshaler wmamqp.Marshaler
	db        *sql.DB
	broker    *amqp.Connection
}

// play sends all earlier orders again in each stage, so each build meets every claim of the other.
func (c conversion) play() {
	old := c.start("old", 1)
	c.order(50)

	pair := c.start("new", 2)
	c.order(400)
	if n := testkit.Count(c.t, c.db, "SELECT count(DISTINCT build) FROM booked WHERE n >= 50"); n != 2 {
		c.t.Errorf("%d builds have shared the queue", n)
	}

	old.Kill()
	c.order(450)
	c.stop(pair)

	old = c.start("old", 1)
	c.order(500)
	c.stop(old)

	for table, want := range map[string]int{"booked": 500, "shipped": 500, "sekali_queued": 0, "sekali_dead_letters": 0} {
		if n := testkit.Count(c.t, c.db, "SELECT count(*) FROM "+table); n != want {
			c.t.Errorf("%s has %d rows, want %d", table, n, want)
		}
	}
}

func (c conversion) start(build string, consumers int) *process.Process {
	p := process.Start(c.t, exec.Command(c.programs[build], append([]string{build}, c.args...)...))
	for _, queue := range []string{"orders_my_shop", "booked_my_shop"} {
		p.Until(c.t, build+" reads "+queue, func() bool {
			ch, err := c.broker.Channel()
			testkit.Must(c.t, err)
			defer ch.Close()
			q, _ := ch.QueueDeclarePassive(queue, true, false, false, false, nil)

			return q.Consumers == consumers
		})
	}

	return p
}

func (c conversion) stop(p *process.Process) {
	testkit.Must(c.t, p.Signal(syscall.SIGTERM))
	p.AwaitSuccess(c.t)
}

// order sends the first orders twice, and waits until they are shipped. Each copy has another message ID.
func (c conversion) order(total int) {
	ch, err := c.broker.Channel()
	testkit.Must(c.t, err)
	defer ch.Close()

	for i := range 2 * total {
		n := strconv.Itoa(i / 2)
		p, err := c.marshaler.Marshal(message.NewMessage("order-"+n, []byte(n)))
		testkit.Must(c.t, err)
		p.MessageId = rand.Text()
		p.Type = "OrderPlaced"
		p.ContentType = "text/plain; charset=iso-8859-1"
		testkit.Must(c.t, ch.Publish("orders", "", false, false, p))
	}

	testkit.Until(c.t, "all orders are shipped", func() bool {
		return testkit.Count(c.t, c.db, "SELECT count(DISTINCT n) FROM shipped") == total
	})
}
