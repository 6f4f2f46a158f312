package dlq_test

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const wrappedBody = `{"item":"lämp"}`

// wrapper returns an error message of EasyNetQ, in which pairs of texts are replaced.
func (r *rig) wrapper(headers map[string]any, oldAndNew ...string) *message.Message {
	r.Helper()
	text, err := os.ReadFile("testdata/easynetq.json")
	r.must(err)

	return delivered("EasyNetQ_Default_Error_Queue", &inbound.AMQP{
		Properties: inbound.Properties{Type: "EasyNetQ.SystemMessages.Error, EasyNetQ.RabbitMQ"},
		Headers:    headers,
		Body:       []byte(strings.NewReplacer(oldAndNew...).Replace(string(text))),
	})
}

func TestTheLetterOfEasyNetQIsTheMessageInsideItsWrapper(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.store(r.wrapper(nil), r.wrapper(nil))
		if l.Queue != queue || l.Key != "o-1" || l.Seen != 2 || l.Reason != dlq.Poisoned || l.Error != "System.Exception: boom" {
			r.Errorf("%+v", l)
		}
		want := dlq.Properties{Type: "Shop.Order, Shop", MessageID: "m-1", Timestamp: time.Unix(1_790_000_000, 0).UTC()}
		if l.Message.Properties != want || string(l.Message.Body) != wrappedBody {
			r.Errorf("%+v", l.Message)
		}
	})
}

func TestTheHeadersOfEasyNetQKeepTheirTypes(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	for text, want := range map[string]any{
		`{"Type":null,"Value":"a"}`:                           map[string]any{"Type": nil, "Value": "a"},
		`{"Type":1,"Value":null}`:                             nil,
		`{"Type":2,"Value":true}`:                             true,
		`{"Type":3,"Value":200}`:                              uint8(200),
		`{"Type":6,"Value":-7}`:                               int32(-7),
		`{"Type":8,"Value":9007199254740993}`:                 int64(9007199254740993),
		`{"Type":10,"Value":2}`:                               float64(2),
		`{"Type":11,"Value":-12.30}`:                          dlq.Decimal{Scale: 2, Value: -1230},
		`{"Type":12,"Value":5}`:                               time.Unix(5, 0).UTC(),
		`{"Type":13,"Value":"YQ=="}`:                          "YQ==",
		`{"Type":15,"Value":[{"Type":14,"Value":"YQ=="}]}`:    []any{"a"},
		`{"Type":16,"Value":{"n":{"Type":5,"Value":1}}}`:      map[string]any{"n": int16(1)},
		`{"Type":17,"Value":"AP8="}`:                          []byte{0, 255},
		`{"$type":"System.Byte[], mscorlib","$value":"YQ=="}`: "a",
		`{"$type":"List","$values":[1,"a",1.5]}`:              []any{int64(1), "a", 1.5},
		`{"$type":"Dictionary","Type":"a","Value":true}`:      map[string]any{"Type": "a", "Value": true},
	} {
		l := r.store(r.wrapper(nil, `"event_id": {"Type": 14, "Value": "by0x"}`, `"h":`+text, "MessageId", "ClusterId"))
		if got, ok := l.Message.Headers["h"]; !ok || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %#v: %s", text, got, l.Error)
		}
	}
}

func TestAWrapperThatLeavesDoubtGivesItsLetterNoQueue(t *testing.T) {
	t.Parallel()
	const body = `"{\"item\":\"lämp\"}"`
	for _, c := range []struct{ old, now, says, body string }{
		{body, `"eyJhIjoxfQ=="`, "", `{"a":1}`},
		{body, `"1234"`, "", "1234"},
		{body, `"plain text"`, "", "plain text"},
		{body, `"AP8="`, "Base64", "AP8="},
		{body, `"\u0000\ufffd"`, "damaged", "\x00\ufffd"},
		{body, `null`, "lacks Message", ""},
		{`"by0x"`, `"%"`, `header "event_id"`, ""},
		{`"Queue": "orders",`, `"Queue": "orders"`, "cannot be read", ""},
	} {
		r := newRig(t, databases[3], dlq.Config{})
		l := r.store(r.wrapper(nil, c.old, c.now))
		if (l.Queue == "") != (c.says != "") || !strings.Contains(l.Error, c.says) || c.body != "" && string(l.Message.Body) != c.body {
			t.Errorf("%s: queue %q, error %q, body %q", c.now, l.Queue, l.Error, l.Message.Body)
		}
	}
}

func TestAnyJSONBodyLeavesItsWrapperUnchanged(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	random := rand.New(rand.NewPCG(1, 2))
	alphabet := []rune("a1=\"\\\n\x00<é📦")
	for range 50 {
		text := make([]rune, random.IntN(20))
		for i := range text {
			text[i] = alphabet[random.IntN(len(alphabet))]
		}
		body, err := json.Marshal(string(text))
		testkit.Must(t, err)
		quoted, err := json.Marshal(string(body))
		testkit.Must(t, err)

		l := r.store(r.wrapper(nil, `"{\"item\":\"lämp\"}"`, string(quoted), "event_id", "other", "MessageId", "ClusterId"))
		if l.Queue != queue || string(l.Message.Body) != string(body) {
			t.Fatalf("%s became %s in queue %q", body, l.Message.Body, l.Queue)
		}
	}
}

func TestAReaderOfAnErrorQueueGetsTheFailureBack(t *testing.T) {
	t.Parallel()
	rejected := []any{map[string]any{"queue": queue, "reason": "rejected"}}
	for by, headers := range map[string]map[string]any{
		"Sekali": {wire.HeaderQueue: queue, wire.HeaderReason: "bad", "NServiceBus.ExceptionInfo.Message": "boom"},
		"broker": {"x-death": rejected, "NServiceBus.FailedQ": "pay", "NServiceBus.ExceptionInfo.Message": "boom"},
	} {
		r := newRig(t, databases[3], dlq.Config{})
		wrapper := r.wrapper(headers)
		r.store(wrapper)

		sent := r.sendOnlyLetter()
		_, back := toWire(sent)
		if string(sent.Payload) != string(wrapper.Payload) || back["NServiceBus.ExceptionInfo.Message"] != "boom" {
			t.Errorf("%s: %v, %s", by, back, sent.Payload)
		}
	}
}

func TestAStoredWrapperKeepsItsIdentityAndIsSentWithoutIt(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})

	// An earlier release did not know the wrapper. The letter gets its type only in the table.
	wrapper := r.wrapper(nil)
	d, _ := inbound.AMQPOf(wrapper.Context())
	known := d.Properties.Type
	d.Properties.Type = strings.ToUpper(known)
	l := r.store(wrapper)

	var envelope []byte
	var identity, after string
	r.must(r.db.QueryRowContext(t.Context(), "SELECT envelope, identity FROM sekali_dead_letters").Scan(&envelope, &identity))
	_, err := r.db.ExecContext(t.Context(), "UPDATE sekali_dead_letters SET envelope = ?, queue = 'pay'",
		[]byte(strings.Replace(string(envelope), d.Properties.Type, known, 1)))
	r.must(err)

	sent := r.sendOnlyLetter()
	properties, headers := toWire(sent)
	if string(sent.Payload) != wrappedBody || properties.MessageID != "m-1" || headers["EasyNetQ.Error.Queue"] != nil {
		t.Errorf("%+v, %v, %s", properties, headers, sent.Payload)
	}
	r.must(r.db.QueryRowContext(t.Context(), "SELECT identity FROM sekali_dead_letters").Scan(&after))
	if after != identity || string(r.get(l.ID).Message.Body) != string(wrapper.Payload) {
		t.Error("the stored letter has changed")
	}
}

// sendOnlyLetter sends the only letter.
func (r *rig) sendOnlyLetter() *message.Message {
	r.Helper()
	c := all()
	c.AcceptUnknown = true
	c.Note = note
	r.redrive(c)

	sent := r.pub.take()
	if len(sent) != 1 {
		r.Fatalf("%d letters were sent", len(sent))
	}

	return sent[0]
}
