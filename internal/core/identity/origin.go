package identity

import "slices"

// Origin says which source of a key rule gave the key of a claim. Sources are counted from 1. The zero value means
// that it is not known: the claim is older, or its rule has one source.
//
// It is stored as the last byte of the content print. Earlier releases take that byte for a type without a value,
// which differs from no other.
type Origin struct {
	Source int
	// Owner is set if the claim is an alias. It is the source of its message's own key.
	Owner int
}

const (
	originMark = 0x80
	sourceBits = 3
	maxSource  = 1<<sourceBits - 1
)

// Stamp returns a copy of a content print with this origin.
func (o Origin) Stamp(content []byte) []byte {
	if o.Source == 0 || o.Source > maxSource || o.Owner > maxSource {
		return content
	}

	content, _ = cutOrigin(content)
	return append(slices.Clip(content), byte(originMark|o.Owner<<sourceBits|o.Source)) //nolint:gosec // checked above
}

// OriginOf returns the origin in a content print.
func OriginOf(content []byte) Origin {
	_, o := cutOrigin(content)
	return o
}

func cutOrigin(content []byte) ([]byte, Origin) {
	last := len(content) - 1
	if last < 0 || content[last] < originMark || last > 0 && len(parse(content).types)%typeBytes != 1 {
		return content, Origin{}
	}
	return content[:last], Origin{Source: int(content[last] & maxSource), Owner: int(content[last] >> sourceBits & maxSource)}
}

// Apart reports whether two claims with one key belong to different events, because one of them is an alias from
// another source. differ says that their contents differ. If they are equal, the own keys of both must come from the
// same source: otherwise one message may be a copy that has lost a header.
func (o Origin) Apart(other Origin, differ bool) bool {
	if o.Source == 0 || other.Source == 0 || o.Source == other.Source || o.Owner == 0 && other.Owner == 0 {
		return false
	}
	return differ || o.Owner == other.Source || other.Owner == o.Source
}
