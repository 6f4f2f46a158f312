package identity

// A Cursor reads JSON from front to back, in one pass at any depth. Nested calls of Members would read each value once for
// every object around it. The text must be one that [JSON] has accepted, and must not begin with a space.
type Cursor struct {
	Text []byte
	// At is the offset of the next name, value or closing bracket.
	At int
}

// Peek returns the first byte of the next value.
func (c *Cursor) Peek() byte { return c.Text[c.At] }

// Enter steps into the object or array that comes next.
func (c *Cursor) Enter() { c.At = skipSpace(c.Text, c.At+1) }

// More reports whether the object or array has another member or element. If not, it steps out.
func (c *Cursor) More() bool {
	c.At = next(c.Text, c.At)
	if end := c.Text[c.At]; end != '}' && end != ']' {
		return true
	}
	c.At++

	return false
}

// Name returns the quoted name of the next member, and steps to its value.
func (c *Cursor) Name() []byte {
	name := c.Skip()
	colon := skipSpace(c.Text, c.At)
	c.At = skipSpace(c.Text, colon+1)

	return name
}

// Skip returns the next value, and steps behind it.
func (c *Cursor) Skip() []byte {
	start := c.At
	c.At = valueEnd(c.Text, start)

	return c.Text[start:c.At]
}
