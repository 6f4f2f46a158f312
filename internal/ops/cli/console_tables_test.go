package cli

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var threeNames = []string{"bills", "mail", "stock"}

// threeDatabases returns a shop for each of threeNames, and a caller that has them all. With the tag "long", each is on
// another kind of server.
func threeDatabases(t *testing.T) (all []*shop, c caller) {
	t.Helper()
	c = caller{t: t}
	for i, name := range threeNames {
		all = append(all, newShop(t, places[testkit.Size(0, i)]))
		c = c.with("SEKALI_INBOX_" + strings.ToUpper(name) + "=" + all[i].dsn)
	}

	return all, c
}

// asOperator starts a console behind a login.
func (c caller) asOperator(name string) visitor {
	c.t.Helper()

	return c.proxied("--user-header", "Remote-User", "--operator", name).with("Remote-User: " + name)
}

// found returns the first group of a pattern in a page.
func found(t *testing.T, page, pattern string) string {
	t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(page)
	if m == nil {
		t.Fatalf("no %s in:\n%s", pattern, page)
	}

	return html.UnescapeString(m[1])
}

// submit returns the request of a page's form: its hidden fields, and more.
func submit(t *testing.T, page, action, more string) string {
	t.Helper()
	var form string
	for part := range strings.SplitSeq(page, "</form>") {
		if form == "" && strings.Contains(part, `action="`+action+`">`) { // the form's own action, or a button's
			form = part
		}
	}
	if form == "" {
		t.Fatalf("no form posts to %s:\n%s", action, page)
	}

	fields := make(url.Values)
	for _, m := range regexp.MustCompile(`type="hidden" name="(.*?)" value="(.*?)"`).FindAllStringSubmatch(form, -1) {
		fields.Add(m[1], m[2])
	}

	return action + " " + fields.Encode() + "&" + more
}

func TestAnIdInTheConsoleNeverMeansAnotherDatabasesLetter(t *testing.T) {
	t.Parallel()
	shops, c := threeDatabases(t)
	for i, s := range shops {
		s.register("orders." + threeNames[i])
		s.collects("orders."+threeNames[i], "order-1")
	}
	shops[1].collects("orders.mail", "order-2")
	v := c.asOperator("bob")
	states := func(want string) {
		t.Helper()
		var got []string
		for _, name := range threeNames {
			got = append(got, found(t, v.sees("letter?id=1&in="+name, http.StatusOK, "for orders."+name), `State</dt><dd>(\w+)`))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("the letters 1 are %s, want %s", got, want)
		}
	}

	links := []string{"letter?id=1&amp;in=bills", "letter?id=1&amp;in=mail", "letter?id=1&amp;in=stock"}
	for _, list := range []string{"letters", "letters?text=order-1", "key?key=order-1", "letter?id=1"} {
		v.sees(list, http.StatusOK, links...)
	}
	v.sees("letters?in=mail", http.StatusOK, `value="mail:2"`, "!orders.stock")
	v.sees("letters?after=mail:2", http.StatusOK, links[1], `!value="mail:2"`, "!orders.stock")
	v.sees("letter?id=2", http.StatusOK, "order-2", `name="in" value="mail"`)
	v.sees("letter?id=2&in=stock", http.StatusNotFound)
	v.sees("letter?id=1&in=other", http.StatusNotFound, "bills, mail, stock")

	for _, change := range []string{"set id=1", "set pick=1", "send id=1", "edit id=1"} {
		v.sees(change+"&do=discard&why=x", http.StatusConflict, "nothing was changed", "in=bills or in=mail or in=stock")
	}
	states("waiting waiting waiting")

	v.sees(submit(t, v.sees("letter?id=1&in=stock", http.StatusOK), "edit", "queue=orders.stock&body=for+orders.stock,+edited&why=typo"),
		http.StatusOK, "for orders.stock, edited")
	v.sees("set pick=bills:1&pick=stock:1&do=park&why=x", http.StatusOK, links[0], links[2], "!"+links[1])
	states("parked waiting parked")

	kind := found(t, v.sees("", http.StatusOK, "orders.bills in bills"), `href="(kind\?id=[^"]*in=mail)"`)
	page := v.sees(kind, http.StatusOK, "2 dead letters")
	v.sees(found(t, page, `src="(curve[^"]*)"`), http.StatusOK, "h3v32z")
	v.sees(strings.TrimSuffix(kind, "&in=mail"), http.StatusOK, "2 dead letters")
	v.sees(submit(t, page, "set", "do=discard&why=x"), http.StatusOK)
	states("parked discarded parked")

	v.sees("consumer inbox=bills&consumer=orders.bills&do=pause&why=x", http.StatusOK)
	if log := v.sees("actions", http.StatusOK, " in bills", " in mail", " in stock"); strings.Count(log, "<td>bob</td>") != 5 {
		t.Errorf("want 5 actions of bob:\n%s", log)
	}
}

func TestTheConsoleSaysWhichDatabaseItCannotRead(t *testing.T) {
	t.Parallel()
	shops, c := threeDatabases(t)
	for i, s := range shops {
		s.register("orders." + threeNames[i])
	}
	shops[0].collects("orders.bills", "order-1")
	shops[1].collects("orders.mail", "order-2")
	v := c.asOperator("bob")
	kind := found(t, v.sees("", http.StatusOK), `href="(kind\?id=[^"]*)&amp;in=mail"`)

	for table, unread := range map[string]string{"sekali_dead_letters": "dead letters of mail is", "sekali_processes": "inbox mail is"} {
		shops[1].exec("ALTER TABLE " + table + " RENAME TO away")
		v.sees("letters?text=order-2", http.StatusOK, unread, "matches in the databases that are available")
		v.sees("key?key=order-2", http.StatusOK, unread, "in the databases that are available")
		for _, page := range []string{"letter?id=1", "letter?id=1&in=mail", kind, "queue?name=orders.mail"} {
			v.sees(page, http.StatusServiceUnavailable, "!Nothing is left")
		}
		v.sees("set id=1&do=discard&why=x", http.StatusServiceUnavailable, "nothing was changed", unread)
		v.sees("set id=1&in=bills&do=park&why=x", http.StatusOK, "<dd>parked")
		v.sees("set id=1&in=bills&do=reopen&why=x", http.StatusOK, "<dd>waiting")
		shops[1].exec("ALTER TABLE away RENAME TO " + table)
	}

	shops[1].exec("DROP TABLE sekali_processes")
	for _, page := range []string{"redrives", "outbox", "calls"} {
		v.sees(page, http.StatusOK, "inbox mail is unreachable", "in the databases that are available")
	}
	v.sees("actions", http.StatusOK, "inbox mail is unreachable")
}

func TestTheConsoleCollectsAndRedrivesInEachDatabase(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	shops, c := threeDatabases(t)
	broker := testkit.NewVirtualHost(t)

	var desks []*desk
	for i, s := range shops {
		d := &desk{shop: s, url: broker, queue: "orders." + threeNames[i], bad: true, runs: make(map[string]int)}
		d.channel = testkit.Channel(t, broker)
		d.startHandWired()
		d.publish(d.queue, "order-1", "x")
		desks = append(desks, d)
	}

	v := c.with("SEKALI_AMQP_URL=" + broker).asOperator("bob")
	for i, d := range desks {
		d.until("it is a dead letter", func() bool { return d.depth(d.queue+".dlq") == 1 })
		queue := found(t, v.sees("", http.StatusOK), `action="collect">.*?name="queue" value="([^"]*`+d.queue+`)"`)
		v.sees("collect queue="+url.QueryEscape(queue), http.StatusOK)
		v.sees("letter?id=1&in="+threeNames[i], http.StatusOK, "from "+d.queue+".dlq")
		d.fix()
	}

	_, run, _ := v.open(submit(t, v.sees("queue?name=orders.mail", http.StatusOK, "1 would be sent"), "send", "why=fixed"))
	run, _, _ = strings.Cut(run, "&done=")
	if run = strings.TrimPrefix(run, "/redrive"); !strings.HasSuffix(run, "&in=mail") {
		t.Fatalf("the redrive is at %s", run)
	}
	v.sees("events"+run, http.StatusOK, "1 processed", "event: done")
	v.sees("redrive"+strings.TrimSuffix(run, "&in=mail"), http.StatusOK, "by bob", "<dd>mail</dd>")

	v.sees("send pick=bills:1&pick=stock:1&option=as-new&why=x", http.StatusConflict, "one database at a time")
	v.sees("send pick=bills:1&pick=mail:1&why=x", http.StatusConflict, "in mail: nothing was sent")
	v.sees("redrives", http.StatusOK, "!in bills")
	v.sees("send pick=bills:1&pick=stock:1&why=x", http.StatusOK, "in bills", "in mail", "in stock")
	for _, d := range desks {
		if d.processed("order-1"); d.handled("order-1") != 1 {
			t.Errorf("%s handled it %d times", d.queue, d.handled("order-1"))
		}
	}
}

func TestARedriveThatTheConsoleHandsOverKeepsItsOperatorsName(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	shops, c := threeDatabases(t)
	r := newBranch(shops[1], &memory{name: "nats"}, "mail", 1)
	r.fixed.Store(true)

	v := c.asOperator("bob")
	v.sees(v.form("queue?name=mail", "Redrive all", "why=fixed"), http.StatusOK, "by bob")
	r.hasHandled(1)
	v.sees("letter?id=1&in=mail", http.StatusOK, "by bob: fixed")
	v.sees("actions", http.StatusOK, "<td>bob</td>")
}

func TestTheConsoleResolvesACallAndRedrivesTheLetterOfItsDatabase(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	shops, c := threeDatabases(t)
	shops[0].register("courier.book")
	shops[0].collects("courier.book", "a") // the same id, consumer and key

	d := &desk{shop: shops[1], url: testkit.NewVirtualHost(t)}
	d.channel, d.caller = testkit.Channel(t, d.url), d.with("SEKALI_AMQP_URL="+d.url)
	made := d.courier()
	d.uncertain("a")

	v := c.with("SEKALI_AMQP_URL=" + d.url).asOperator("bob")
	page := v.sees("calls", http.StatusOK, "letter?id=1&amp;in=mail")
	v.sees(submit(t, page, "resolve", "pick=1&outcome=not-made&why=asked"), http.StatusOK, "by bob", "<dd>mail</dd>")
	d.until("the call is made again", func() bool { return made("a") == 2 })
	v.sees("letter?id=1&in=bills", http.StatusOK, "<dd>waiting", "!by bob")
}
