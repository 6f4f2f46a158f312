package redisinbox_test

import (
	"context"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAKeyIsErasedFromTheAuditLog(t *testing.T) {
	ctx := t.Context()
	box := newDatabase(t).Open(t, inbox.Config{Service: "shop"}, 2)
	testkit.Must(t, box.Register(ctx, inbox.Consumer{Name: "stock"}))
	for _, key := range []string{"erased", "other", "last"} {
		claim := inbox.Claim{Consumer: "stock", Key: key}
		_, err := box.Do(ctx, claim, func(context.Context) error { return nil })
		testkit.Must(t, err)
		_, err = private.Of(box).Forget(ctx, claim, inbox.Note{Who: "ada", Why: "Dewi called"})
		testkit.Must(t, err)
	}

	log, canEdit := inboxlink.Of(box).Store.(sqldb.ActionEditor)
	if !canEdit {
		t.Fatal("the store cannot edit its audit log")
	}
	testkit.Must(t, log.EditActions(ctx, erasure.Of("erased").Entry))

	all, err := private.Of(box).Actions(ctx, 3)
	testkit.Must(t, err)
	if all[2].Key != wire.HashKey("erased") || all[2].Why != erasure.Removed || all[0].Why != "Dewi called" || all[1].Key != "other" {
		t.Errorf("the entries are %+v", all)
	}
}
