package dlq_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestALetterWithoutAKeyGetsThatOfTheCorrectedRule(t *testing.T) {
	each(t, func(r *rig) {
		c := all()
		c.AcceptUnknown, c.Note = true, dlq.Note{Who: "ops", Why: "the rule was missing"}
		r.store(r.died("", `{"id":"sent before"}`))
		r.redrive(c)
		earlier := r.pub.take()[0].Metadata[wire.HeaderKey]
		testkit.Exec(r, r.db, "UPDATE sekali_dead_letters SET state = 'waiting', sent_key = ''")

		late := r.store(r.died("", `{"id":"a"}`)).ID
		r.store(r.died("", `{}`))
		testkit.Exec(r, r.db, "UPDATE sekali_consumers SET key_rule = 'json:/id'")
		r.redrive(c)

		sent := r.pub.take()
		if len(sent) != 3 || sent[0].Metadata[wire.HeaderKey] != earlier || sent[2].Metadata[wire.HeaderKey] == "" {
			r.Fatal("a letter needs its own key if it was sent under that before, or if the rule finds none")
		}
		if given := sent[1].Metadata[wire.HeaderKey]; given != "" {
			r.Errorf("the key %q overrides the rule", given)
		}

		r.store(r.again(sent[1], "a"))
		r.want(late, dlq.Waiting)
		r.process("a", `{"id":"a"}`)
		if j := r.judge(late); j.Verdict != dlq.Processed {
			r.Errorf("after its copy was processed: %+v", j)
		}
	})
}

func TestARedriveDoesNotOverrideAKeyFunc(t *testing.T) {
	each(t, func(r *rig) {
		c := all()
		c.AcceptUnknown, c.Note = true, dlq.Note{Who: "ops", Why: "the func was wrong"}
		found, bare := r.store(r.died("", `{"id":"a"}`)).ID, r.store(r.died("", `{}`)).ID
		testkit.Exec(r, r.db, "UPDATE sekali_consumers SET key_rule = 'func:order'")

		ramp := c
		ramp.Ramp = true
		if plan, err := r.letters.Plan(r.Context(), ramp); err != nil || plan.Sent > 0 {
			r.Errorf("a ramp would wait for claims whose keys it does not know: %+v, %v", plan, err)
		}

		r.redrive(c)
		sent := r.pub.take()
		if given := sent[0].Metadata[wire.HeaderKey]; given != "" {
			r.Fatalf("the key %q overrides the func", given)
		}

		r.store(r.again(sent[0], "a"), r.again(sent[1], ""))
		if l := r.get(found); l.State != dlq.Waiting || l.Key != "a" {
			r.Errorf("after it died under the func's key: %+v", l)
		}
		r.verdict(bare, dlq.Unknown, "as new")

		c.AsNew, c.Filter = true, dlq.Filter{IDs: []int64{bare}}
		if r.redrive(c); r.givenKey(r.pub.take()[0]) == "" {
			r.Error("it has no key as new")
		}
	})
}

func TestALetterThatWasSentWithoutAKeyHoldsClaimsForOnePeriod(t *testing.T) {
	each(t, func(r *rig) {
		c := all()
		c.AcceptUnknown, c.Note = true, dlq.Note{Who: "ops", Why: "the func was wrong"}
		id := r.store(r.died("", `{}`)).ID
		testkit.Exec(r, r.db, "UPDATE sekali_consumers SET key_rule = 'func:order'")
		r.redrive(c)
		holds := func(claims time.Duration) bool {
			retained, err := private.Of(r.letters).Retain(r.Context(), retention.Config{Claims: claims})
			r.must(err)
			return len(retained.Kept) > 0
		}

		if !holds(time.Hour) {
			r.Error("claims are purged while the letter may be on its way")
		}
		testkit.Until(r, "claims are purged", func() bool { return !holds(time.Millisecond) })
		r.want(id, dlq.Resolved)
	})
}
