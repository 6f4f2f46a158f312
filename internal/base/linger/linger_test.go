package linger_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/linger"
)

func TestContextEndsAWhileAfterItsParent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		type key struct{}
		parent, stop := context.WithTimeout(context.WithValue(t.Context(), key{}, "value"), time.Hour)
		defer stop()
		later, cancel := linger.Context(parent, time.Minute)
		defer cancel()

		began := time.Now()
		<-later.Done()
		if lasted := time.Since(began); lasted != time.Hour+time.Minute || later.Value(key{}) != "value" {
			t.Errorf("the context lasted %s with the value %v, want 1h1m with its parent's value", lasted, later.Value(key{}))
		}
	})
}

func TestCancelEndsTheContextAtOnce(t *testing.T) {
	later, cancel := linger.Context(t.Context(), time.Hour)
	if cancel(); later.Err() == nil {
		t.Error("the context has not ended")
	}
}
