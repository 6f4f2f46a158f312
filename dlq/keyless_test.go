package dlq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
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
