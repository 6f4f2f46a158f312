package service_test

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	contentType = wire.MetadataContentType
	lampJSON    = `{"id":"o-1","item":"lamp"}`
	misread     = "a handler may not get the value that was sent"
	unmet       = "a message asks for something that Sekali does not do"
)

// reading is a message, its handler, and what comes of it.
type reading struct {
	name    string
	body    string
	headers []string
	handler handlerOf // defaults to that of a Topic[Order]
	key     string

	gets    string // the value as JSON
	refused string // or a part of the dead letter's error
	warns   string
}

type handlerOf func(e effects, topic string, o service.Options)

// as returns a handler that writes its topic and its value.
func as[T any](codec service.Codec[T]) handlerOf {
	return func(e effects, topic string, o service.Options) {
		service.Handle(e.App, service.Topic[T]{Name: topic, Codec: codec}, func(ctx context.Context, v T) error {
			text, err := json.Marshal(v)
			if err != nil {
				return err
			}

			return e.write(ctx, topic, string(text))
		}, o)
	}
}

// checkReadings sends each message to a topic of its own, in one service.
func checkReadings(t *testing.T, readings []reading) {
	t.Parallel()
	var log testkit.Log
	config := service.Config{Logger: log.Logger()}
	config.Router.StartTimeout = 5 * time.Minute // each reading registers a consumer
	e := openEffects(t, service.InProcess, config)
	topic := func(i int) string { return "t" + strconv.Itoa(1000+i) }

	for i, r := range readings {
		if r.handler == nil {
			r.handler = as[Order](nil)
		}
		r.handler(e, topic(i), service.Options{Key: r.key})
	}
	start(t, e.App)
	for i, r := range readings {
		e.raw(topic(i), r.body, r.headers...)
	}
	until(t, "all messages are settled", func() bool {
		return count(t, e.db, "effects")+count(t, e.db, "sekali_dead_letters") >= len(readings)
	})

	causes := make(map[string]string)
	var anyOrder dlq.Order
	for letter, err := range e.Letters().Each(t.Context(), dlq.Filter{}, anyOrder) {
		testkit.Must(t, err)
		causes[letter.Queue] = letter.Error
	}

	for i, r := range readings {
		var got, warning string
		e.db.QueryRow("SELECT substr(line, 7) FROM effects WHERE line LIKE ?", topic(i)+" %").Scan(&got)
		for line := range strings.Lines(log.String()) {
			if (strings.Contains(line, misread) || strings.Contains(line, unmet)) && strings.Contains(line, topic(i)) {
				warning += line
			}
		}

		if cause := causes[topic(i)]; got != r.gets || !strings.Contains(cause, r.refused) {
			t.Errorf("%s: the handler got %#q, and the dead letter says %#q; want %#q and %#q", r.name, got, cause, r.gets, r.refused)
		}
		if (warning == "") != (r.warns == "") || !strings.Contains(warning, r.warns) {
			t.Errorf("%s: the warning is %#q, want %#q", r.name, warning, r.warns)
		}
	}
}
