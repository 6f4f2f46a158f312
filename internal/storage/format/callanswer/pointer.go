package callanswer

// PointerKey is the call_key of a row whose answer is a Pointer. No provider gets this key.
const PointerKey = "alias"

// Pointer leads from the row of a message's key to the row of its alias, which has the call.
type Pointer struct {
	Alias string // the message_key of the other row
}

// Encode returns the stored form.
func (p Pointer) Encode() []byte { return []byte(p.Alias) }

// ReadPointer returns the pointer in the answer of a row with this call_key, if the row has one.
func ReadPointer(answer []byte, callKey string) (p Pointer, ok bool) {
	if callKey != PointerKey || len(answer) == 0 {
		return Pointer{}, false
	}
	return Pointer{Alias: string(answer)}, true
}
