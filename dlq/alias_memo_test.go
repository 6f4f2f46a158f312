package dlq_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAMemoOfKeysChangesNoVerdict(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.exec("UPDATE sekali_consumers SET key_rule = 'json:/id, message-id'")
		const aliased = `{"id":7.0}`
		r.process("7.0", aliased) // as an older release read the key

		plain := r.store(r.died("6", `{"id":6}`))
		processed := r.store(r.died("7", aliased))
		unprocessed := r.store(r.died("8", `{"id":8.0}`))
		r.verdict(plain.ID, dlq.New, "never processed")
		r.verdict(processed.ID, dlq.Processed, "same content")
		r.verdict(unprocessed.ID, dlq.New, "never processed")

		// An older release edits a body, and leaves the memo as it is.
		const corrected = `{"id":6.0}`
		r.process("6.0", corrected)
		r.exec(fmt.Sprintf("UPDATE sekali_dead_letters SET body = %s WHERE id = %d", r.of.mark, plain.ID), []byte(corrected))
		for _, column := range []string{"body_print", "fingerprint"} {
			r.exec(fmt.Sprintf("UPDATE sekali_dead_letters SET %s = %s WHERE id = %d", column, r.of.mark, plain.ID),
				inbox.Fingerprint([]byte(corrected)))
		}
		r.verdict(plain.ID, dlq.Processed, "same content")

		r.exec("UPDATE sekali_dead_letters SET key_memo = NULL") // as an older release collects
		r.verdict(processed.ID, dlq.Processed, "same content")
		r.verdict(unprocessed.ID, dlq.New, "never processed")
	})
}
