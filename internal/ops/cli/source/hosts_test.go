package source

import (
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAFrozenFirstHostIsPassedOver(t *testing.T) {
	t.Parallel()
	frozen, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer frozen.Close()

	s, err := Parse("--db", strings.Replace(testkit.Postgres(t), "@", "@"+frozen.Addr().String()+",", 1))
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	db, err := s.Open(ctx, false)
	if err != nil {
		t.Fatal(err)
	}
	db.Close()
}
