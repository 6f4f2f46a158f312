package wire

// MaxValueBytes is the longest lane that is stored as it is. A lane is stored several times in one statement, and MySQL refuses
// a statement above its max_allowed_packet.
const MaxValueBytes = 64 << 10

// Bounded returns a value of at most MaxValueBytes as it is, and the hash of a longer one. So long lanes stay apart.
func Bounded(value string) string {
	if len(value) <= MaxValueBytes {
		return value
	}

	return hashOf(value)
}
