package pginbox_test

import (
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// Connect does not connect yet, so no address here is used.
func TestConnectAcceptsEachWellFormedAddress(t *testing.T) {
	t.Parallel()
	addresses := []string{
		"postgres://",
		"postgresql://shop@db/shop",
		"postgres://shop:secret@db1:5432,db2:5433/shop?target_session_attrs=read-write&sslmode=require",
		"postgres://shop@[::1]:5432/shop",
		"postgres:///shop?host=/var/run/postgresql&user=shop@server",
		"postgres://%2Fvar%2Frun%2Fpostgresql/shop?options=-c%20search_path%3Dshop&app.tenant=",
		"host=db dbname = shop password='a b' options='-c search_path=shop'",
		`host=/var/run/postgresql password=a\ b://c@d user=`,
	}

	random := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		password := make([]byte, random.IntN(12))
		for i := range password {
			password[i] = byte(' ' + random.IntN(95))
		}
		inURL := url.URL{Scheme: "postgres", User: url.UserPassword("shop", string(password)), Host: "db", Path: "/shop"}
		quoted := strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(string(password))
		addresses = append(addresses, inURL.String(), "host=db password='"+quoted+"'")
	}

	for _, address := range addresses {
		store := pginbox.Connect("postgres", address, pginbox.Config{})
		if store.Err != nil {
			t.Fatalf("%s: %v", address, store.Err)
		}
		_ = store.Pool.Close()
	}
}
