package source

import (
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
)

// loginOf returns the password and the address that a driver finds.
func loginOf(t *testing.T, dsn string) (password, address string) {
	t.Helper()
	if strings.HasPrefix(dsn, "stomp") || strings.HasPrefix(dsn, "http") {
		nodes := hostlist.Split(dsn)
		u, err := url.Parse(nodes[len(nodes)-1])
		testkit.Must(t, err)
		password, _ = u.User.Password()
		return password, u.Host + u.Path + u.RawQuery
	}

	s, err := Parse("test", dsn)
	testkit.Must(t, err)
	if s.Kind == MySQL {
		c, err := mysql.ParseDSN(s.dsn)
		testkit.Must(t, err)
		return c.Passwd, s.Address
	}
	c, err := pgx.ParseConfig(s.dsn)
	testkit.Must(t, err)
	return c.Password, s.Address
}

func TestEveryPasswordReachesItsDriver(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a b&c+d,e")
	testkit.Must(t, os.Mkdir(dir, 0o700))
	pieces := append(strings.Split(`a/@:?#%&=+,'"\ ()$é`, ""), "://", "${PW}", "%41")
	random := rand.New(rand.NewPCG(1, 2))

	for range testkit.Size(40, 2000) {
		password := "p"
		for range random.IntN(6) {
			password += pieces[random.IntN(len(pieces))]
		}
		password += "w"
		testkit.Must(t, os.WriteFile(filepath.Join(dir, "pw"), []byte("\ufeff"+password+"\r\n"), 0o600))

		for _, text := range []string{
			"postgres://u:${PW}@h:1/db?sslmode=disable", "postgres://u@h:1/db?sslmode=disable&password=${PW}",
			"postgres://u@h:1/db?password_file=pw&sslmode=disable", "postgres://u:old@h:1/db?sslmode=disable&password_file=pw",
			"host=h port=1 password=${PW} dbname=db sslmode=disable", "host=h port=1 password='${PW}' dbname=db sslmode=disable",
			"host=h port=1 password_file=pw dbname=db sslmode=disable",
			"u:${PW}@tcp(h:1)/db", "u@tcp(h:1)/db?password_file=pw", "mysql://u:${PW}@tcp(h:1)/db", "mysql://u:${PW}@h:1/db",
			"mysql://u@h:1/db?timeout=1s&password_file=pw", "http://u@h:1/db?password_file=pw",
			"stomp://u@g:1,h:1/db?password_file=pw", "stomp://u:${PW}@g:1/db,stomp://u:${PW}@h:1/db",
		} {
			dsn, err := Expand(text, dir, func(string) (string, error) { return password, nil })
			testkit.Must(t, err)
			if got, address := loginOf(t, dsn); got != password || address != "h:1/db" {
				t.Fatalf("%s with %q logs in at %s with %q", text, password, address, got)
			}
		}
	}

	if got, _ := loginOf(t, "postgres://u@h/db?password_file="+strings.NewReplacer("&", "%26", "+", "%2B").Replace(dir)+"/pw"); got == "" {
		t.Error("a path with a blank and a comma is not read")
	}

	// The transport reads the file again at each dial.
	dsn, err := Expand("amqp://u@h/?password_file=pw", dir, nil)
	if u, _ := url.Parse(dsn); err != nil || u.Query().Get("password_file") != filepath.Join(dir, "pw") {
		t.Errorf("got %s, %v", dsn, err)
	}
}

func TestADoubtfulSecretIsRefused(t *testing.T) {
	dir := t.TempDir()
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "padded"), []byte("s3cret \r\n"), 0o600))
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "pw"), []byte("s3cret"), 0o600))

	for text, want := range map[string]string{
		"$STOCK_URL":                             "${NAME}",
		"postgres://u:$PW@h/db":                  "${NAME}",
		"postgres://u:${PW:-s3cret}@h/db":        "${NAME}",
		"postgres://h/db?password_file=pw":       "needs a user",
		"postgres://u@h/db?password_file=padded": "remove the blank",
		"postgres://u@h/db?password_file=none":   "below " + dir + ": no such file",
	} {
		if _, err := Expand(text, dir, nil); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestTheFilesOfALoginBeginAtTheConfiguration(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"cacertfile", "certfile", "keyfile", "token_file"} {
		for _, file := range []string{"ops.pem", "expand.go"} { // the working directory has the second
			want := filepath.Join(dir, file)
			got, err := Expand("kafka+ssl://h?"+name+"="+file, dir, nil)
			if u, _ := url.Parse(got); err != nil || u.Query().Get(name) != want {
				t.Errorf("got %q, %v, want the file %q", got, err, want)
			}
		}
	}
}
