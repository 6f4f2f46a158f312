package sim

import (
	"strings"
	"testing"
)

// The ledger's backup has processed events that billing's older backup lacks. Both are restored, and billing repeats them.
func TestRecoverDoublesNothingThatANewerBackupHas(t *testing.T) {
	files := filesOf(drillSchema, "shop", "billing", "ledger")
	for _, tt := range []struct {
		name   string
		change func(*traits)
		want   ending
	}{
		{"same IDs", func(*traits) {}, recoveredRepeatable},
		{"same IDs, in order", func(t *traits) { t.ordered = true }, recoveredRepeatable},
		{"a release changes the IDs", func(t *traits) { t.release = release{invoiced.Name, "Type"} }, listedWrong},
		{"a release changes the IDs, and the clock changes the content", func(t *traits) {
			t.release = release{invoiced.Name, "Type"}
			t.clockInEvents = true
		}, listedWrong},
		{"random IDs, in order", func(t *traits) {
			t.invoiceID = randomID
			t.invoiceIsEventID = true
			t.ordered = true
		}, listedWrong},
		{"a sequence gives the IDs again", func(t *traits) {
			t.invoiceID = sequenceID
			t.invoiceIsEventID = true
			t.paymentID = sequenceID
			t.stableReference = false
			t.rolledBack = 2
			t.keepsSequences = true
		}, listedWrong},
	} {
		t.Run(tt.name, func(t *testing.T) {
			plan := traits{
				restored: []string{"billing", "ledger"}, staggered: true,
				paymentID: derivedID, invoiceID: derivedID, stableReference: true,
				confirmAfter: "filed", timer: noTimer, billings: 1, concurrency: 4, attempts: 3,
			}
			tt.change(&plan)

			var d *drill
			var end ending
			r := inWorld(t, *firstSeed, traceOutput(), func(w *world) {
				d = newDrill(w, plan, files)
				end = d.run()
			})

			if len(r.violations) > 0 || end != tt.want {
				t.Fatalf("ended with %q, want %q\n%s\n%s",
					end, tt.want, strings.Join(r.violations, "\n"), strings.Join(d.report.steps, "\n"))
			}

			reported := strings.Contains(strings.Join(d.report.steps, "\n"), "PROBLEM: The replay went on without events of billing")
			if want := tt.want == listedWrong; reported != want {
				t.Errorf("events that the replay left out are reported: %t, want %t", reported, want)
			}
		})
	}
}
