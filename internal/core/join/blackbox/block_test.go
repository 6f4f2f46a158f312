package blackbox

import (
	"context"
	"testing"
)

func TestWhatADoBlockSetsEndsWithCommit(t *testing.T) {
	on(t, onPostgres, options{}, func(r *rig) {
		const tenant = "SELECT length(coalesce(current_setting('app.tenant', true), ''))"
		for _, c := range []struct{ code, query string }{
			{"PERFORM set_config('app.tenant', 'a', true)", tenant},
			{"IF true THEN SET LOCAL app.tenant = 'a'; END IF", tenant},
			{"EXECUTE format('SET LOCAL app.tenant = %L', 'a')", tenant},
			{`CREATE TEMP TABLE "Page" (n int) ON COMMIT DROP`, `SELECT count(to_regclass('"Page"'))`},
		} {
			r.ok(r.do(c.code, func(ctx context.Context) error {
				var inside int
				r.ok(r.inTx(ctx, func(tx sender) error {
					r.ok(tx.exec(ctx, "DO $$ BEGIN "+c.code+"; END $$"))
					inside = must(tx.read(ctx, c.query))
					return nil
				}))
				if after := must(r.read(ctx, c.query)); inside != 1 || after != 0 {
					r.Errorf("%s: %d before Commit and %d after it, want 1 and 0", c.code, inside, after)
				}
				return nil
			}))
		}

		r.wantError(r.do("computed", func(ctx context.Context) error {
			return r.inTx(ctx, func(tx sender) error {
				return tx.exec(ctx, "DO $$ BEGIN EXECUTE format('SET LOCAL app.%I = 1', 'tenant'); END $$")
			})
		}), "computed name")
	})
}
