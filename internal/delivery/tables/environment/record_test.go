package environment

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func production() place {
	return place{
		cluster: "7001", database: "16384", server: "10.0.0.1:5432", started: "100",
		service: "billing", brokers: []string{"rabbit-1", "rabbit-2"},
	}
}

func failOver(p *place) {
	p.server = "10.0.0.2:5432"
	p.started = "200"
}

func moveBroker(p *place) { p.brokers = []string{"staging"} }

func TestWhatShowsACopy(t *testing.T) {
	rename := func(p *place) { p.service = "billing-staging" }
	for name, c := range map[string]struct {
		changes []func(*place)
		isCopy  bool
	}{
		"another instance":  {},
		"a restart":         {changes: []func(*place){func(p *place) { p.started = "200" }}},
		"a failover":        {changes: []func(*place){failOver}},
		"a moved broker":    {changes: []func(*place){moveBroker}},
		"a further service": {changes: []func(*place){rename, moveBroker}},
		"a failover, and a further node of the broker": {
			changes: []func(*place){failOver, func(p *place) { p.brokers = []string{"rabbit-3", "rabbit-2"} }},
		},
		"other addresses of the same two servers": {
			changes: []func(*place){moveBroker, func(p *place) { p.server = "127.0.0.1:5432" }},
		},
		"a failover with an unknown broker":      {changes: []func(*place){failOver, func(p *place) { p.brokers = nil }}},
		"a moved broker with an unknown address": {changes: []func(*place){moveBroker, func(p *place) { p.server = "" }}},
		"a restart and a moved broker":           {changes: []func(*place){moveBroker, func(p *place) { p.started = "200" }}},
		"a role that may not read the cluster":   {changes: []func(*place){func(p *place) { p.cluster = "" }}},

		"another cluster":  {changes: []func(*place){func(p *place) { p.cluster = "7002" }}, isCopy: true},
		"another database": {changes: []func(*place){func(p *place) { p.database = "16385" }}, isCopy: true},
		"a snapshot":       {changes: []func(*place){failOver, moveBroker}, isCopy: true},
		"a snapshot with an unknown address": {
			changes: []func(*place){failOver, moveBroker, func(p *place) { p.server = "" }}, isCopy: true,
		},
		"a snapshot under another name": {changes: []func(*place){failOver, moveBroker, rename}, isCopy: true},
	} {
		t.Run(name, func(t *testing.T) {
			var r record
			p := production()
			r.learn(p)
			for _, change := range c.changes {
				change(&p)
			}

			if reason := r.whyCopy(p); (reason != "") != c.isCopy {
				t.Errorf("the reason is %q, want a copy: %t", reason, c.isCopy)
			}
			if reason := new(record).whyCopy(p); reason != "" {
				t.Errorf("without a record, the reason is %q", reason)
			}
		})
	}
}

func TestAnAddressThatEveryHostHasProvesNothing(t *testing.T) {
	for address, provesServer := range map[string]bool{
		"": false, "127.0.0.1:5432": false, "::1:5432": false, "::ffff:127.0.0.1:5432": false, "169.254.0.7:5432": false,
		"localhost:3306": false, "localhost.localdomain:3306": false,
		"10.0.0.1:5432": true, "fd00::1:5432": true, "db-1:3306": true,
	} {
		var r record
		p := production()
		p.server = address
		r.learn(p)

		p.started = "200"
		if reason := r.whyCopy(p); reason != "" {
			t.Errorf("%q: a restart shows a copy: %s", address, reason)
		}
		moveBroker(&p)
		if reason := r.whyCopy(p); (reason == "") != provesServer {
			t.Errorf("%q: with another process and another broker, the reason is %q", address, reason)
		}
	}
}

// Each step changes either the server or one service's broker, and then starts the services, with each spelling in use.
func TestChangesOneAtATimeNeverShowACopy(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		var r record
		server := 0
		brokers := make([]int, 3)
		for step := range 40 {
			if changed := random.IntN(len(brokers) + 1); changed < len(brokers) {
				brokers[changed]++
			} else {
				server++
			}

			for _, instance := range random.Perm(2 * len(brokers)) {
				service, spelling := instance/2, instance%2
				p := production()
				p.service = fmt.Sprint("service ", service)
				p.server = fmt.Sprint("server ", server, " interface ", spelling)
				p.started = fmt.Sprint(server)
				p.brokers = []string{fmt.Sprint("broker ", service, " ", brokers[service], " spelling ", spelling)}
				if reason := r.whyCopy(p); reason != "" {
					t.Fatalf("seed %d, step %d: %s", seed, step, reason)
				}
				r.learn(p)
			}
		}
	}
}

func TestOnlyTheFirstServiceFindsASnapshot(t *testing.T) {
	var r record
	billing, mail := production(), production()
	mail.service = "mail"
	r.learn(billing)
	r.learn(mail)

	for _, p := range []*place{&billing, &mail} {
		failOver(p)
		moveBroker(p)
	}
	r.moveTo(billing)
	if reason := r.whyCopy(mail); reason != "" {
		t.Errorf("mail would withhold the new work of billing: %s", reason)
	}
}

func TestTheRecordFitsABlob(t *testing.T) {
	var r record
	for i := range 2 * maxServices * 2 * maxAddresses {
		r.learn(place{
			service: fmt.Sprint(strings.Repeat("s", 64), i/(2*maxAddresses)),
			server:  fmt.Sprint(strings.Repeat("h", 64), i),
			brokers: digests([]string{fmt.Sprint(i)}),
		})
	}
	if size := len(r.encode()); size >= 1<<16 {
		t.Errorf("it has %d bytes", size)
	}
}

func TestTheRecordKeepsItsStoredForm(t *testing.T) {
	r := record{Withheld: &Withheld{Reason: "r", LastEvent: 1, LastTimer: 2, LastQueued: 3, LastHeld: 4, Redrives: []string{"5"}}}
	p := production()
	p.brokers = digests([]string{"abc"})
	r.learn(p)

	const want = `{"cluster":"7001","database":"16384","services":[{"service":"billing","servers":["10.0.0.1:5432"],` +
		`"started":"100","brokers":["ba7816bf8f01"]}],"withheld":{"reason":"r","last_event":1,"last_timer":2,` +
		`"last_queued":3,"last_held":4,"redrives":["5"]}}`
	if got := r.encode(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
