package txn_test

import (
	"io"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestTrafficDoesNotDisplaceTheLastCommitBeforeAFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c txn.Commits
		c.On.Store(true)
		commit := func(prefix string, n int) {
			for i := range n {
				c.Add(&driver.Record{Claim: driver.Claim{Key: prefix + strconv.Itoa(i)}})
				time.Sleep(time.Millisecond)
			}
		}
		check := func(result error) (keys []string) {
			c.Check(func(sample []txn.Commit) ([]txn.Commit, error) {
				for _, commit := range sample {
					keys = append(keys, commit.Key)
				}
				return sample, result
			})
			return keys
		}

		commit("old", 520)
		check(nil)
		time.Sleep(50 * time.Millisecond)
		commit("new", 10_000)
		for _, result := range []error{io.EOF, nil} {
			if keys := check(result); !slices.Contains(keys, "old519") || len(keys) > 1100 {
				t.Fatalf("the sample of %d is too large, or lacks the last old commit", len(keys))
			}
		}

		time.Sleep(2 * time.Hour)
		if !slices.Contains(check(nil), "new9999") || check(nil) != nil {
			t.Error("an old commit must be checked once more, and then dropped")
		}
	})
}
