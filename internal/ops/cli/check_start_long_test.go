//go:build long

package cli

import (
	"strings"
	"testing"
)

func TestCheckAgreesWithTheStartOnEachPrivilege(t *testing.T) {
	t.Parallel()
	atGrantees(t, func(r *grantee) {
		privileges := r.privileges()
		for _, privilege := range privileges {
			r.exec("GRANT " + privilege + " TO " + r.user)
		}

		for _, privilege := range privileges {
			r.exec("REVOKE " + privilege + " FROM " + r.user)
			refused, grants := r.agree("without " + privilege)

			needless := privilege == "UPDATE ON sekali_actions" || privilege == "DELETE ON sekali_actions"
			maybeIdentity := strings.HasPrefix(privilege, "USAGE") // an identity column needs no privilege
			if !maybeIdentity && refused == needless || refused && len(grants) != 1 {
				r.t.Fatalf("without %s: refused is %t, with %q", privilege, refused, grants)
			}
			if refused {
				r.exec(grants[0])
			}
		}
		if refused, _ := r.agree("with the printed grants"); refused {
			r.t.Error("the printed grants are not enough")
		}
	})
}
