package hostlist_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/transport/hostlist"
)

func TestASilentNodeCostsOneHeadStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := []string{"working", "silent", "refusing"}
		dial := func(ctx context.Context, node int) (string, error) {
			switch nodes[node] {
			case "silent":
				<-ctx.Done()
			case "refusing":
				return "", errors.New("refused")
			}
			return nodes[node], nil
		}
		closed := make(chan string)

		began := time.Now()
		won, node, err := hostlist.Race[string]{
			Nodes: len(nodes), First: 1, HeadStart: time.Second, Dial: dial, Close: func(conn string) { closed <- conn },
		}.Run(t.Context())
		if won != "working" || node != 0 || time.Since(began) != time.Second {
			t.Errorf("got %q at %d after %s: %v", won, node, time.Since(began), err)
		}
		if late := <-closed; late != "silent" {
			t.Errorf("closed %q", late)
		}
	})
}
