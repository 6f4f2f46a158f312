package artemis_test

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/artemis"
)

func TestAWrongURLIsRefusedWithoutItsPassword(t *testing.T) {
	for address, fix := range map[string]string{
		"tcp://u:secret@h": "write artemis://", "artemis://u:secret/@h": "percent-encode",
		"artemis://u:secret@h?ha=true": "dlq, groups, cacertfile", "artemis://h?groups=off": "true or false",
		"artemis://h?dlq=a::": "name one queue", "artemis://a/x,artemis://b/y": "differ",
	} {
		_, err := artemis.New(address, artemis.Config{})
		if wantError(t, err, nil, fix); strings.Contains(err.Error(), "secret") {
			t.Errorf("the password is in %q", err)
		}
	}
}

func TestAWrongServerOrLoginNamesTheFix(t *testing.T) {
	t.Parallel()
	hostOf := func(address string) string { u, _ := url.Parse(address); return u.Host }
	plain, encrypted := hostOf(testkit.ArtemisURL(t)), hostOf(testkit.ArtemisTLSURL(t))
	_, rabbitMQ, _ := strings.Cut(testkit.RabbitMQ(t), "://")

	for _, c := range []struct {
		address, fix string
		final        bool
	}{
		{"artemis://u:wrong@" + plain, "check the user", true},
		{"artemis://" + plain, "check the user", true},
		{"artemis+ssl://" + encrypted, "cacertfile=FILE", true},
		{"artemis://" + rabbitMQ, "amqp://", true},
		{"artemis://" + hostOf(testkit.GreetingFirst(t, testkit.ActiveMQOpenWireURL(t))), "stomp://", true},
		{"artemis://" + hostOf(testkit.ActiveMQURL(t)), "stomp://", false},
		{"artemis://" + encrypted, "artemis+ssl://", false},
		{"artemis+ssl://" + plain, "with artemis://", false},
	} {
		t.Run(c.fix, func(t *testing.T) {
			t.Parallel()
			retry, err := connect(t, c.address, artemis.Config{}).Connect(t.Context())
			if wantError(t, err, nil, c.fix); retry && c.final {
				t.Errorf("it would try again after %v", err)
			}
		})
	}
}

func TestTheNodeThatAnswersIsUsedWithTLS(t *testing.T) {
	t.Parallel()
	address := strings.Replace(testkit.ArtemisTLSURL(t), "@", "@"+testkit.ClosedAddress(t)+",", 1)
	b, queue := connect(t, address, artemis.Config{TLS: testkit.ArtemisTLS(t)}), testkit.Name(t)

	testkit.Must(t, publish(t, b, queue, event("1")))
	subscribe(t, b, queue, broker.SubscriberConfig{})()
}

func TestWithoutManageQueuesWorkAndDepthsAreUnknown(t *testing.T) {
	t.Parallel()
	address, name := testkit.ArtemisURL(t), testkit.Name(t)
	queue, topic := name+".q", "topic://"+name+".t"
	user := testkit.ArtemisUser(t, address, map[string][]string{
		name + ".#": {"send", "consume"}, name + ".new": {"consume", "createAddress", "createDurableQueue"},
	})
	admin, b := connect(t, address, artemis.Config{Service: "stock"}), connect(t, user, artemis.Config{Service: "stock"})

	wantError(t, b.Declare(t.Context(), queue, queue), nil, "create it")
	wantError(t, publish(t, b, queue, event("1")), broker.ErrNoRoute)
	testkit.Must(t, b.Declare(t.Context(), name+".new", ""))
	testkit.Must(t, admin.Declare(t.Context(), queue, queue))
	testkit.Must(t, publish(t, b, queue, event("1")))
	subscribe(t, b, queue, broker.SubscriberConfig{})()
	_, err := b.Count(t.Context(), queue)
	wantError(t, err, errors.ErrUnsupported, "grant manage")

	testkit.Must(t, admin.Declare(t.Context(), topic, ""))
	wantError(t, b.Declare(t.Context(), topic, ""), nil, "grant manage", "NoDeclare")
	wantError(t, publish(t, b, topic, event("1")), broker.ErrNoRoute, "grant manage")
	wantError(t, publish(t, b, name+".t", event("1")), broker.ErrNoRoute)
	testkit.Must(t, publish(t, admin, topic, event("1")))
	subscribe(t, connect(t, user, artemis.Config{Service: "stock", NoDeclare: true}), topic, broker.SubscriberConfig{})()

	testkit.ManageArtemis(t, address, "broker", "destroyQueue", queue, true)
	wantError(t, publish(t, b, queue, event("2")), broker.ErrNoRoute)
}
