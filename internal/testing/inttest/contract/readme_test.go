//go:build long

package contract

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	amqp1 "github.com/Azure/go-amqp"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
)

// stockWithTill is the README's table. Its trigger makes each result depend on the orders before it, so that the
// program needs no change: an item pays its price into one till, and a refund is refused if the till lacks the money.
const stockWithTill = `
	CREATE TABLE stock (item TEXT PRIMARY KEY, n INT NOT NULL, price INT NOT NULL);
	INSERT INTO stock SELECT 'item-' || i, 1000, 7 * i - 75 FROM generate_series(0, 19) i;
	CREATE TABLE till (seq SERIAL PRIMARY KEY, item TEXT, cash INT, refused BOOL);
	CREATE FUNCTION pay() RETURNS trigger LANGUAGE plpgsql AS $$
	DECLARE had INT := coalesce((SELECT cash FROM till ORDER BY seq DESC LIMIT 1), 0);
	BEGIN
		IF had + NEW.price < 0 THEN
			INSERT INTO till (item, cash, refused) VALUES (NEW.item, had, true);
			RETURN OLD;
		END IF;
		INSERT INTO till (item, cash, refused) VALUES (NEW.item, had + NEW.price, false);
		RETURN NEW;
	END $$;
	CREATE TRIGGER pay BEFORE UPDATE ON stock FOR EACH ROW EXECUTE FUNCTION pay()`

// sale is a message for the README's program. The customer is its record key or group.
type sale struct {
	customer string
	body     []byte
}

// plainClient is a producer and a consumer without Sekali. It sends the sales to a topic, and passes them to handle as a
// loop gets them from the broker. It returns the URL for a service, which then finds the same sales in the topic.
type plainClient func(t *testing.T, topic string, sales []sale, handle func(body []byte)) (url string)

func TestREADMEProgramKeepsTheBooksOfALoop(t *testing.T) {
	t.Parallel()
	for transport, client := range map[string]plainClient{"kafka": plainKafka, "artemis": plainArtemis} {
		t.Run(transport, func(t *testing.T) {
			testkit.Heavy(t)
			topic := testkit.Name(t)
			loop := newStock(t)
			url := client(t, topic, drawSales(), func(body []byte) {
				var order map[string]string
				testkit.Must(t, json.Unmarshal(body, &order))
				_, err := loop.db.Exec("UPDATE stock SET n = n - 1 WHERE item = $1", order["item"])
				testkit.Must(t, err)
			})

			shop := newStock(t)
			shop.program = buildREADME(t, map[string]string{
				`_ "github.com/lib/pq"`: `_ "github.com/lib/pq"; _ "` + module + "/router/" + transport + `"`,
				`"amqp://localhost"`:    strconv.Quote(url),
				`"orders.stock"`:        strconv.Quote(topic),

				`"postgres://shop:secret@localhost/shop?sslmode=disable"`: strconv.Quote(shop.database),
			})
			in := shop.spawn()
			for n := 100; n <= messages; n += 100 {
				in.Until(in.t, fmt.Sprint(n, " sales"), func() bool { return shop.count("till") >= n })
			}
			in.stop(func() {})

			compareStock(t, shop, loop)
		})
	}
}

func newStock(t *testing.T) *rig {
	r := newRig(t, &server{}, "shop", 0)
	testkit.Exec(t, r.db, stockWithTill)

	return r
}

func drawSales() []sale {
	const customers = "aaaabbcdef"
	random := rand.New(rand.NewPCG(1, 1))
	sales := make([]sale, messages)
	for i := range sales {
		sales[i].customer = string(customers[random.IntN(len(customers))])
		sales[i].body = fmt.Appendf(nil, `{"id": "order-%d", "item": "item-%d"}`, i, random.IntN(20))
	}

	return sales
}

func compareStock(t *testing.T, shop, loop *rig) {
	refused := loop.count("till WHERE refused")
	t.Logf("of %d sales, the loop refused %d, and the program %d", messages, refused, shop.count("till WHERE refused"))
	if refused == 0 {
		t.Error("the sales prove nothing: none is refused")
	}

	for table, query := range map[string]string{
		"stock": "SELECT item, n FROM stock",
		"till":  "SELECT row_number() OVER (ORDER BY seq) || ' ' || item, cash FROM till",
	} {
		got := maps.Collect(shop.rows(query))
		want := maps.Collect(loop.rows(query))
		if !maps.Equal(got, want) {
			t.Errorf("the program's %s differs from the loop's", table)
		}
	}
}

// buildREADME compiles the README's whole program, with other text in a few places.
func buildREADME(t *testing.T, changes map[string]string) string {
	page, err := os.ReadFile("../../../../README.md")
	testkit.Must(t, err)
	const clause = "package main\n"
	_, source, _ := strings.Cut(string(page), "```go\n"+clause)
	source, _, _ = strings.Cut(clause+source, "```")

	for from, to := range changes {
		if n := strings.Count(source, from); n != 1 {
			t.Fatalf("the README's program has %s %d times: adapt the test", from, n)
		}
		source = strings.Replace(source, from, to, 1)
	}

	program := filepath.Join(t.TempDir(), "shop")
	testkit.Must(t, os.WriteFile(program+".go", []byte(source), 0o600))
	testkit.Must(t, compile(program, "build", program+".go"))

	return program
}

func plainKafka(t *testing.T, topic string, sales []sale, handle func([]byte)) string {
	url := testkit.KafkaURL(t)
	client := kafkakit.Client(t, url)
	kafkakit.CreateTopic(t, client, topic, 1)

	records := make([]*kgo.Record, len(sales))
	for i, s := range sales {
		records[i] = &kgo.Record{Topic: topic, Key: []byte(s.customer), Value: s.body}
	}
	testkit.Must(t, client.ProduceSync(t.Context(), records...).FirstErr())

	consumer := kafkakit.Client(t, url, kgo.ConsumeTopics(topic))
	for left := len(sales); left > 0; {
		fetches := consumer.PollFetches(t.Context())
		testkit.Must(t, fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) { handle(r.Value) })
		left -= fetches.NumRecords()
	}

	return url + "?start=oldest"
}

func plainArtemis(t *testing.T, queue string, sales []sale, handle func([]byte)) string {
	ctx := t.Context()
	url := testkit.ArtemisURL(t)
	conn, err := amqp1.Dial(ctx, strings.Replace(url, "artemis:", "amqp:", 1), nil)
	testkit.Must(t, err)
	defer conn.Close()
	session, err := conn.NewSession(ctx, nil)
	testkit.Must(t, err)

	for _, name := range []string{queue, queue + ".loop"} {
		sender, err := session.NewSender(ctx, name, &amqp1.SenderOptions{TargetCapabilities: []string{"queue"}})
		testkit.Must(t, err)
		for _, s := range sales {
			msg := amqp1.NewMessage(s.body)
			msg.Properties = &amqp1.MessageProperties{GroupID: &s.customer}
			testkit.Must(t, sender.Send(ctx, msg, nil))
		}
	}

	receiver, err := session.NewReceiver(ctx, queue+".loop", &amqp1.ReceiverOptions{Credit: 100})
	testkit.Must(t, err)
	for range sales {
		msg, err := receiver.Receive(ctx, nil)
		testkit.Must(t, err)
		handle(msg.GetData())
		testkit.Must(t, receiver.AcceptMessage(ctx, msg))
	}

	return url
}
