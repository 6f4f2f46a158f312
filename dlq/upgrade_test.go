package dlq_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestUpgradeKeepsLettersAndRuns(t *testing.T) {
	for _, d := range databases {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel()
			o := newOldTables(t, d)
			o.fill()
			r := o.upgrade()

			checkOldLetters(r)
			checkOldRun(r)
			checkOldMessagesInFlight(r)
		})
	}
}

func checkOldLetters(r *rig) {
	fresh := r.store(r.died("fresh", "body"))
	if fresh.ID <= 11 {
		r.Errorf("id %d was used again", fresh.ID)
	}

	for i, state := range strings.Fields("sent sending resolved waiting parked waiting waiting waiting discarded") {
		l := r.get(int64(i + 1))
		whole := l.Message.Headers["a"] == true && string(l.Message.Body) == "body" && l.FingerprintGuessed == (l.ID == 5)
		if !whole || string(l.State) != state || l.Kind != fresh.Kind || (l.Run == "first") != (l.ID <= 2) {
			r.Errorf("%+v", l)
		}
	}
	if _, err := r.letters.Get(r.Context(), 10); err == nil {
		r.Error("the damaged letter was read")
	}

	events, err := r.letters.History(r.Context(), 1)
	if r.must(err); events[0].Text != "redrive 2, verdict: new" || r.get(1).Redrives != 1 {
		r.Errorf("%+v, %+v", events, r.get(1))
	}
	if j := r.judge(2); !strings.Contains(j.Why, "(the horizon) may be purged, and its last attempt was earlier") {
		r.Errorf("the time of the new key is lost: %s", j.Why)
	}
}

func checkOldRun(r *rig) {
	run, err := r.letters.Run(r.Context(), "first")
	r.must(err)
	if run.State != dlq.Paused || run.Who != "Zoë" || run.Reason != "stopped" || run.Looked != 5 ||
		run.Stayed[dlq.Unknown] != 1 || run.Unconfirmed != 1 || run.Fates != (dlq.Fates{Open: 1}) {
		r.Errorf("%+v", run)
	}

	// Letter 7 was of another kind, and 8 may be a second delivery.
	if sent := resumeOld(r, "first"); !slices.Equal(sent, []string{"2 orders/sending#redrive-first", "6"}) {
		r.Errorf("sent %q", sent)
	}
}

// resumeOld returns the id and the given key of each letter that the run sends.
func resumeOld(r *rig, id string) (sent []string) {
	_, err := r.letters.Resume(r.Context(), r.pub, id, dlq.ResumeConfig{})
	r.must(err)

	for _, m := range r.pub.take() {
		sent = append(sent, strings.TrimSpace(m.Metadata[wire.HeaderRedrive]+" "+m.Metadata[wire.HeaderKey]))
	}
	return sent
}

func checkOldMessagesInFlight(r *rig) {
	r.store(onHost("shop", r.died("sent", "body", map[string]any{wire.HeaderRedrive: "1/2"})))
	if l := r.get(1); l.State != dlq.Waiting || l.VirtualHost != "shop" {
		r.Errorf("it did not come back: %+v", l)
	}

	for _, host := range []string{"/", "shop"} {
		m := delivered(queue+".dlq", &inbound.AMQP{Headers: map[string]any{"a": true}, Body: []byte("body")})
		if l := r.store(onHost(host, m)); l.CopyOf != 5 {
			r.Errorf("a second delivery was not recognised: %+v", l)
		}
	}

	c := dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{5}}, AcceptUnknown: true, Note: note}
	_, err := r.letters.Reopen(r.Context(), c.Filter, note)
	r.must(err)
	r.redrive(c)
	if key := r.pub.take()[0].Metadata[wire.HeaderKey]; key != "orders/sekali-letter:5.c0ffee" {
		r.Errorf("its consumer would not recognise the copy under key %q", key)
	}
}

func onHost(host string, m *message.Message) *message.Message {
	d, _ := inbound.AMQPOf(m.Context())
	d.VirtualHost = host
	return m
}

func TestUpgradedLetterBelongsToTheOnlyQueueOfItsName(t *testing.T) {
	t.Parallel()
	o := newOldTables(t, databases[3])
	o.add(1, "k", columns{"queue": "'bills'", "consumer_name": "'billing'"})
	r := o.upgrade()

	r.register(inbox.Consumer{Name: "billing", Queue: "/shop/bills", KeyRule: inbox.DefaultKey.String()})
	status, err := r.letters.Status(t.Context(), nil)
	if r.must(err); r.judge(1).Inbox != "main" || status[0].Consumer != "billing" || status[0].Letters != 1 {
		t.Errorf("%+v, %+v", r.judge(1), status)
	}

	// With a second queue of that name, the letter's consumer still tells.
	r.register(inbox.Consumer{Name: "other", Queue: "/other/bills", KeyRule: inbox.DefaultKey.String()})
	if j := r.judge(1); j.Inbox != "main" {
		t.Errorf("%+v", j)
	}

	tenant := newRig(t, databases[3], dlq.Config{})
	tenant.register(inbox.Consumer{Name: "billing", Queue: "/tenant/bills", KeyRule: inbox.DefaultKey.String()})
	r.config.Inboxes["tenant"] = tenant.box
	r.reopen()
	if j := r.judge(1); j.Inbox != "" {
		t.Errorf("one of two tenants was guessed: %+v", j)
	}
}

func TestUpgradedRunSendsOnlyWhatItChose(t *testing.T) {
	t.Parallel()
	for filter, want := range map[string]string{
		`{"All":true}`:             "1 2",
		`{"Key":"k"}`:              "1",
		`{"Run":"earlier"}`:        "2",
		`{"Kind":"gone"}`:          "",
		`{"MinAge":3600000000000}`: "1",
		`{"MaxAge":3600000000000}`: "2",
	} {
		o := newOldTables(t, databases[3])
		o.add(1, "k", nil)
		o.add(1, "k#redrive-x", columns{"run_id": "'earlier'", "died_at": o.time(), "collected_at": "unixepoch() * 1000"})
		o.run("run", filter, nil)

		if sent := strings.Join(resumeOld(o.upgrade(), "run"), " "); sent != want {
			t.Errorf("%s sent %q, want %q", filter, sent, want)
		}
	}
}
