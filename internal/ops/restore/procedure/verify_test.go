package procedure

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

func TestLostEventsAreAProblemIfAHandlerShouldHaveRepeatedThem(t *testing.T) {
	for name, tt := range map[string]struct {
		r                      *receiver
		first, want            string
		accepted, lostRequests bool
	}{
		"of a handler":    {r: receiverOf("stock"), want: "problem: *order-7 [--skip lost]"},
		"unfinished work": {r: receiverOf("stock"), first: "wait", want: "problem: *Repair nothing yet*first wait.*order-7"},
		"accepted":        {r: receiverOf("stock"), accepted: true, want: "warning: *You have accepted that."},
		"of a request":    {r: receiverOf("shop"), want: "warning: *order-7", lostRequests: true},
		"source guessed":  {r: receiverOf(), want: "warning: *shop, stock*order-7"},
	} {
		found := decideLost(examined{receiver: tt.r, lost: oneLost}, tt.first, tt.accepted)
		match(t, name, printed(found, nil), tt.want)
		equal(t, name, found.lostRequests, tt.lostRequests)
	}
}

func TestLostWarnsOfEventsThatStillWait(t *testing.T) {
	stopped := reconcile.QueueStatus{Stopped: "it is paused"}
	empty := reconcile.QueueStatus{Stopped: "it is paused", Depth: new(dlq.Depth)}
	unclaimed := reconcile.Lost{Events: map[string]string{"order-7": "hash", "order-8": ""}}

	for name, tt := range map[string]struct {
		r    examined
		want string
	}{
		"running":         {examined{receiver: receiverOf("shop"), lost: unclaimed}, ""},
		"stopped":         {examined{receiver: receiverOf("shop"), queue: stopped}, "warning: *yet to drain*"},
		"empty queue":     {examined{receiver: receiverOf("shop"), queue: empty}, ""},
		"drained before":  {examined{receiver: receiverOf("shop"), queue: stopped, drained: true}, ""},
		"was awaited":     {examined{receiver: receiverOf("stock"), queue: stopped}, ""},
		"beside a repeat": {examined{receiver: receiverOf("stock"), lost: unclaimed}, "warning: *both take effect: order-8"},
	} {
		match(t, name, printed(decideStillWaiting(tt.r), nil), tt.want)
	}
}

func TestUnreadNamesForeignTopicsWithoutAConsumer(t *testing.T) {
	in := incidentOf(Config{}, restoredDB("stock", recovery.Done, "placed"))
	c := consumerOf("stock", "placed")
	c.FormerQueues = []string{"former"}

	for topic, want := range map[reconcile.KeptTopic]string{
		keptTopic("shop", "placed", noon): "",
		keptTopic("shop", "former", noon): "",
		keptTopic("stock", "own", noon):   "",
		keptTopic("shop", "paid", noon):   `problem: No known consumer reads "paid" from shop.* [--skip unread]`,
	} {
		match(t, topic.Topic, printed(decideUnread(in, []reconcile.KeptTopic{topic}, []*reconcile.Comparison{c}), nil), want)
	}
}

func TestOvertakenWorkIsAProblemUntilItIsAccepted(t *testing.T) {
	stock := restoredDB("stock", recovery.Done, "placed")
	events := []consumerEvent{{"stock", "orders", "a"}, {"stock", "orders", "b"}}

	for name, tt := range map[string]struct {
		config Config
		early  databases
		events []consumerEvent
		want   string
	}{
		"in order":            {},
		"failed":              {events: events, want: "problem: orders: *2 messages*a, b.* [--skip overtaken]"},
		"early":               {early: databases{stock}, want: "problem: *was running* [--skip overtaken]"},
		"early, no consumers": {early: databases{restoredDB("shop", recovery.Done)}},
		"accepted":            {config: skip(stepOvertaken), early: databases{stock}, events: events},
	} {
		match(t, name, printed(decideOvertaken(incidentOf(tt.config, stock), tt.early, tt.events), nil), tt.want)
	}
}

func TestVerifyReportsWhatTheReplayHasNotBrought(t *testing.T) {
	in := incidentOf(Config{}, restoredDB("stock", recovery.Done, "placed"))
	notes := []advice.Text{advice.Prose("a note")}

	for name, tt := range map[string]struct {
		c       reconcile.Compared
		missing bool
		want    string
	}{
		"in the backup":       {c: reconcile.Compared{Database: "stock", Earlier: 1, Registered: minutes(-1)}},
		"newer":               {c: reconcile.Compared{Database: "stock", Earlier: 1, Registered: noon}, want: "problem: *--since*"},
		"intact":              {c: reconcile.Compared{Database: "mail", Earlier: 1, Registered: noon, Notes: notes}},
		"note":                {c: reconcile.Compared{Database: "stock", Notes: notes}, want: "warning: *a note"},
		"missing":             {c: reconcile.Compared{Unnamed: 1}, want: "problem: *1 sent message missing*"},
		"missing in catch-up": {missing: true, want: "problem: *no group was released*"},
	} {
		result := reconcile.Reconciliation{Consumers: []reconcile.Compared{tt.c}}
		match(t, name, printed(decideReconciled(in, result, tt.missing, noon), nil), tt.want)
	}
}

func TestTheSummarySaysRecoveredOnlyWithoutProblems(t *testing.T) {
	in := incidentOf(Config{}, restoredDB("stock", recovery.Done, "placed"))
	force := [][]string{{"--force"}}
	twoSteps := merge(findings{first: "wait", acceptFlags: force}, findings{first: "decide", acceptFlags: force}, findings{})

	for name, tt := range map[string]struct {
		tally    reconcile.Tally
		found    findings
		problems int
		want     string
	}{
		"clean":         {want: "result: Recovered: *Nothing is left*"},
		"retrying":      {tally: reconcile.Tally{Retrying: 1}, want: "result: Recovered: *Left: 1 message*"},
		"lost requests": {found: findings{lostRequests: true}, want: "result: Recovered: *Left: the lost requests above*"},
		"stopped":       {found: findings{lostRequests: true, stoppedConsumers: []string{"mail"}}, want: "*First let mail run*"},
		"unseen":        {found: findings{unseen: []string{"b", "a", "b"}}, want: "*without HandleCall; a; b. *"},
		"problems":      {found: twoSteps, problems: 2, want: "result: Proven: *First decide. *Z --force --why ..."},
		"missing":       {tally: reconcile.Tally{Missing: 1}, problems: 1, want: "result: Not seen: *First check and repair*"},
	} {
		result := reconcile.Reconciliation{Consumers: []reconcile.Compared{{Tally: tt.tally}}}
		match(t, name, printed(summarise(in, result, tt.found, tt.problems), nil), tt.want)
	}
}
