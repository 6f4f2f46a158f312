package secret

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// leaks have § where the secret is. want is empty if nothing else changes.
var leaks = []struct{ text, want string }{
	{text: `Post "https://pay.test/v1?api_key=§": context deadline exceeded`},
	{text: `call https://pay.test/v1?sig=§&t=§, twice`},
	{text: `call https://pay.test?§ failed`},
	{text: `call https://pay.test/a@b?key=§: 503`},
	{text: `open https://pay.test/#code=§&state=§`},
	{text: `GET /v1/pay?key=§&ids[]=§ HTTP/1.1`},
	{text: `pay.test?k=§`},
	{`Get "http://pay.test/?q=a b&t=§ §": EOF`, `Get "http://pay.test/?q=§&t=§": EOF`},
	{`http://pay.test/?q=a b&t=§ failed`, `http://pay.test/?q=§ b&t=§ failed`},
	{`Get "http://pay.test/?q={\"a\":1}&t=§": EOF`, `Get "http://pay.test/?q=§&t=§": EOF`},
	{text: `{"url":"https:\/\/u:§@pay.test\/?a=§\u0026b=§","status":401}`, want: `{"url":"https:\/\/§@pay.test\/?a=§\u0026b=§","status":401}`},
	{text: `dial postgres://shop:§@db:5432/shop: refused`},
	{text: `amqp://shop:§@a/v,amqp://shop:§@b/v`},
	{text: `redis://:§@cache:6379/0`},
	{text: `clone https://§@git.test/a.git`},
	{`https://§:@pay.test/`, `https://§@pay.test/`},
	{`amqp://shop:§@§/§@mq/v is wrong`, `amqp://shop:§@mq/v is wrong`},
	{`parse "amqp://shop:§/ §@mq": invalid port ":§" after host`, `parse "amqp://shop:§@mq": invalid port ":§" after host`},
	{text: `connect host=db password=§ dbname=shop: refused`},
	{text: `host=db password = '§' sslpassword=§`},
	{`password='§ \' §' host=db`, `password='§' host=db`},
	{`password=§\ § host=db`, `password=§ host=db`},
	{text: `open shop:§@tcp(db:3306)/shop: refused`},
	{`shop:§@:/ §@unix(/run/db)/shop`, `shop:§@unix(/run/db)/shop`},
	{text: `shop:§@/shop`},
	{text: `shop:§@db:3306/shop`},
	{text: `jdbc:postgresql://db/shop?user=§&password=§`},
	{`jdbc:sqlserver://db;user=sa;password=§ §;encrypt=true`, `jdbc:sqlserver://db;user=sa;password=§`},
	{`Server=db;PWD={§;}}§};UID=sa`, `Server=db;PWD={§};UID=sa`},
	{text: `jdbc:oracle:thin:scott/§@db:1521:shop`},
	{`sent Authorization: Bearer §: 401`, `sent Authorization: §: 401`},
	{`sent authorization: basic § and failed`, `sent authorization: § and failed`},
	{"GET / HTTP/1.1\r\nPROXY-AUTHORIZATION: SSWS §\r\nHost: a", "GET / HTTP/1.1\r\nPROXY-AUTHORIZATION: §\r\nHost: a"},
	{text: "GET / HTTP/1.1\r\nx-api-key: §\r\nPrivate-Token: §\r\nHost: a"},
	{`Authorization: Digest username="a b", response="§" failed`, `Authorization: § failed`},
	{`cookie: a=§; b="§" was refused`, `cookie: § was refused`},
	{`Set-Cookie: id=§; Path=/`, `Set-Cookie: §`},
	{`map[Accept:[*/*] Authorization:[Basic §] Cookie:[a=§; b[0]=§]]`, `map[Accept:[*/*] Authorization:[§] Cookie:[§]]`},
	{`map[Authorization:Bearer § id:1]`, `map[Authorization:§ id:1]`},
	{`http.Header{"X-Api-Key":[]string{"§"}}`, `http.Header{"X-Api-Key":[]string{§}}`},
	{text: `{"authorization": "§", "X-Hub-Signature-256":"§","id":1}`},
	{`{"Cookie":["a=§"],"id":1}`, `{"Cookie":[§],"id":1}`},
	{text: `{'password': '§'}`},
	{text: `{Host:db Password:§}`},
	{text: `the token Bearer § has expired`},
}

var ordinary = []string{
	``,
	`claim key "order:17": pq: duplicate key value violates unique constraint "orders_pkey" (23505)`,
	`dial tcp 127.0.0.1:5432: connect: connection refused`,
	`Post "https://pay.test:8443/users/ann@shop.test/orders#top": EOF`,
	`http://[::1]:80/a@b and amqp://mq:5672/orders`,
	`pq: password authentication failed for user "shop"`,
	`Error 1045 (28000): Access denied for user 'shop'@'localhost' (using password: YES)`,
	`refresh token: oauth2: cannot fetch token: 401 Unauthorized`,
	`check authorization: connection refused; parse cookie: invalid syntax`,
	`consumer "refresh-token": no handler; password-reset: timed out`,
	`UPDATE users SET password=?,token=$2 WHERE id=? AND a&b=0`,
	`add ?sslmode=disable to the URL, or set password_file=/run/secrets/mq`,
	`Idempotency-Key: 7f3a9c21, partition_key=17, authorization_id=a1b2c3`,
	`mail to:ann@shop.test failed at 12:30:01. Is it right? a=b`,
	`handle payments/"auth:9f8a7b6c": key token:9f8a7b6c is early (number 3 of group "auth:42")`,
	`dsn is not of the form user:password@tcp(host:port)/database?param=value or http://user:password@host`,
	`basic authentication failed: the bearer token is missing`,
	`main.go:17 github.com/lib/pq@v1.10.9/conn.go:12 +0x1d`,
}

func TestSecretsAreMaskedAndTheRestStays(t *testing.T) {
	for _, c := range leaks {
		if c.want == "" {
			c.want = c.text
		}
		text, want := strings.ReplaceAll(c.text, "§", "s3cr3t"), strings.ReplaceAll(c.want, "§", Masked)
		if got := Mask(text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
	for _, text := range ordinary {
		for _, text := range []string{text, strconv.Quote(text)} {
			if got := Mask(text); got != text {
				t.Errorf("%s\nbecame %s", text, got)
			}
		}
	}
}

func TestNoSecretSurvivesWrappingAndQuoting(t *testing.T) {
	r := rand.New(rand.NewPCG(8, 4))
	wraps := []func(string) string{
		strconv.Quote,
		func(s string) string { b, _ := json.Marshal(map[string]string{"error": s}); return string(b) }, //nolint:errchkjson // a text
		func(s string) string { return ordinary[r.IntN(len(ordinary))] + ": " + s },
		func(s string) string { return s + "\n" + ordinary[r.IntN(len(ordinary))] },
		func(s string) string { return "handle (" + s + "): failed" },
	}
	for range 5000 {
		value := "Zq7" + []string{"", "-", "_", ".", "%2F", "+", "~"}[r.IntN(7)] + strconv.Itoa(r.IntN(1e6)) + "Zq7"
		text := strings.ReplaceAll(leaks[r.IntN(len(leaks))].text, "§", value)
		for range r.IntN(4) {
			text = wraps[r.IntN(len(wraps))](text)
		}
		if got := Mask(text); strings.Contains(got, "Zq7") || got == Masked || Mask(got) != got {
			t.Fatalf("%s\nbecame %s", text, got)
		}
	}
}

func FuzzMask(f *testing.F) {
	for _, c := range leaks {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if once := Mask(text); Mask(once) != once {
			t.Errorf("%q became %q, and then %q", text, once, Mask(once))
		}
		// Whatever stands around them or in the other parameters.
		for _, err := range []error{
			&url.Error{Op: "Get", URL: "https://pay.test/?" + url.Values{"a": {text}, "t": {"Zq7Zq7"}}.Encode(), Err: io.EOF},
			fmt.Errorf("%s\n postgres://%s@db/shop", text, url.UserPassword("shop", text+"Zq7Zq7")),
			fmt.Errorf("%s\n %v", text, http.Header{"Authorization": {"Bearer Zq7Zq7"}}),
		} {
			if got := Mask(err.Error()); strings.Contains(got, "Zq7Zq7") && !strings.Contains(text, "Zq7") {
				t.Errorf("%q became %q", err, got)
			}
		}
	})
}

// BenchmarkMask shows that the time per byte does not grow with the length, also for texts that repeat a beginning.
func BenchmarkMask(b *testing.B) {
	for _, part := range []string{
		ordinary[1], leaks[0].text, `a://`, `"a://`, `\"a://"`, `a?b=`, `a:@`, `token:`, `token: `, `token:[`, `;pwd=a `, `\`, `a="b`,
		`token: a, b=`, `"token":a`, `Basic `, `token=? `, `a://b="c `, `(token:`,
	} {
		for _, size := range []int{1 << 12, 1 << 18} {
			text := ": " + strings.Repeat(part, size/len(part))
			b.Run(fmt.Sprintf("%.12s/%d", part, size), func(b *testing.B) {
				b.SetBytes(int64(len(text)))
				for b.Loop() {
					Mask(text)
				}
			})
		}
	}
}

func TestHeadersAreKnownByName(t *testing.T) {
	for name := range strings.FieldsSeq("Authorization proxy-authorization COOKIE Set-Cookie X-Api-Key api_key X-Amz-Security-Token") {
		if !Header(name) {
			t.Errorf("%s is not masked", name)
		}
	}
	for name := range strings.FieldsSeq("Idempotency-Key event_id partition_key traceparent author sekali-key") {
		if Header(name) {
			t.Errorf("%s is masked", name)
		}
	}
}

func TestHeadersAreMaskedInACopy(t *testing.T) {
	with := func(s string, bytes, number any) map[string]any {
		return map[string]any{
			"Authorization": s, "cookie": bytes, "pin-secret": number, "count": 7, "raw": []byte{1},
			"callback": "https://shop.test/?sig=" + s, "http": map[string]any{"X-Api-Key": []any{s}},
		}
	}
	headers := with("s3cr3t", []byte("s3cr3t"), 1234)
	if got, want := Headers(headers), with(Masked, Masked, Masked); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if !reflect.DeepEqual(headers, with("s3cr3t", []byte("s3cr3t"), 1234)) {
		t.Errorf("the headers became %v", headers)
	}
}

func TestAMaskedErrorIsStillItsCause(t *testing.T) {
	cause := &url.Error{Op: "Get", URL: "https://pay.test/?t=s3cr3t", Err: io.EOF}
	err := Error(fmt.Errorf("pay: %w", cause))
	if found, _ := errors.AsType[*url.Error](err); found != cause || !errors.Is(err, io.EOF) {
		t.Errorf("%v has lost its cause", err)
	}
	if strings.Contains(fmt.Sprintf("%v %+v", err, errors.Unwrap(err)), "s3cr3t") {
		t.Errorf("%v has the secret", err)
	}
	if Error(io.EOF) != io.EOF || Error(nil) != nil { //nolint:errorlint // the same value
		t.Error("an error without a secret was changed")
	}
}

func TestALoggerMasksEveryPartOfALine(t *testing.T) {
	const text = "https://pay.test/?t=s3cr3t"
	var out bytes.Buffer
	link, _ := url.Parse(text)
	log := Logger(slog.New(slog.NewJSONHandler(&out, nil)))
	log.With("with", text).WithGroup("g").Info(text, "error", errors.New(text), "url", link, "nil", (*url.Error)(nil),
		slog.Group("in", "header", http.Header{"Cookie": {"a=s3cr3t"}}), "list", []int{1})
	if line := out.String(); strings.Contains(line, "s3cr3t") || strings.Count(line, Masked) != 5 || !strings.Contains(line, `"list":[1]`) {
		t.Error(line)
	}
	if Logger(log) != log {
		t.Error("a logger masks twice")
	}
}

func TestALoggerShortensEveryPartOfALine(t *testing.T) {
	long := "begin " + strings.Repeat("é", 50_000) + " https://pay.test/?t=s3cr3t end"
	cause := errors.New(long)
	for name, write := range map[string]func(log *slog.Logger){
		"message": func(log *slog.Logger) { log.Info(long) },
		"with":    func(log *slog.Logger) { log.With("key", long).Info("") },
		"text":    func(log *slog.Logger) { log.Info("", "key", long) },
		"error":   func(log *slog.Logger) { log.Info("", "err", cause) },
		"list":    func(log *slog.Logger) { log.Info("", "keys", []string{long}) },
		"group":   func(log *slog.Logger) { log.Info("", slog.Group("in", "key", long)) },
	} {
		var out bytes.Buffer
		write(Logger(slog.New(slog.NewJSONHandler(&out, nil))))

		line := out.String()
		if len(line) > maxLogText+200 || strings.Contains(line, "s3cr3t") || strings.Contains(line, `\ufffd`) {
			t.Errorf("%s: a line of %d bytes ends with %q", name, len(line), line[len(line)-100:])
		}
		for _, part := range []string{"begin é", "bytes left out", " end"} {
			if !strings.Contains(line, part) {
				t.Errorf("%s: the line lacks %q", name, part)
			}
		}
	}
}

func TestTheNameOfASharedQueueIsNoSecret(t *testing.T) {
	for _, want := range []string{
		"collect 'ActiveMQ.DLQ?from=orders'", "DLQ?from=orders&sig=xxxxx", "GET /pay?from=xxxxx", "http://a:1?from=xxxxx",
	} {
		if got := Mask(strings.ReplaceAll(want, Masked, "s3cr3t")); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
