package offsets

// Set returns the position that an operator has chosen in the row's own log, and ends a stop. The owner then replaces
// the group's offset f.Group, and writes the row once more to clear Found.
func (p Position) Set(next int64, f Found) Position {
	if next < p.Next {
		p.Settled = nil
	}
	p.Next = next
	p.First = min(p.First, next)
	p.Reached = Reached{}

	p.Stopped = ""
	p.Found = f
	if f.Group <= next { // there is nothing to overrule
		p.Found.Group = -1
	}

	return p
}

// SetInCopy is Set for another log, such as a mirror. It keeps no offset or epoch of the old log.
func (p Position) SetInCopy(next int64, f Found) Position {
	p.TopicID = f.TopicID
	p.First = next
	p.Old = OldGroup{}
	p.Settled = nil

	return p.Set(next, f)
}
