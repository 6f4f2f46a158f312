package inbox

import "github.com/sekali-mq/sekali/internal/storage/format/wire"

// already asks Config.Already about each form of the key that an older table may have.
func (r *run) already() (done bool, err error) {
	claims := []Claim{r.claim}
	if r.aliased != nil && r.aliased.record.New {
		claims = append(claims, r.aliased.record.Claim)
	}
	if original := r.claim; r.hiding.given != r.claim.Key && wire.PlainText(r.hiding.given) {
		original.Key = r.hiding.given
		claims = append(claims, original)
	}

	for _, c := range claims {
		if done, err = r.inbox.config.Already(r, c); done || err != nil {
			break
		}
	}
	return done, err
}
