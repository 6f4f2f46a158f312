package main

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestEachOrderTakesEffectOnce(t *testing.T) {
	r, err := sell(t.Context(), testkit.Start(t, "redis").URL(), 30)
	if err != nil {
		t.Fatal(err)
	}
	if !r.correct() {
		t.Errorf("the report does not hold:\n%s", r)
	}
	r.mails.doubled++
	if r.correct() {
		t.Error("a doubled mail was not noticed")
	}
}
