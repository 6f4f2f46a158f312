package letter

import "github.com/sekali-mq/sekali/middleware/inbox"

// TypedRule is the key rule of a consumer whose handlers declare types, or where the types are.
type TypedRule interface {
	// EmptyEvent returns the type of a record with a null value, and whether that type's handler declares an empty
	// body. The type is "" if there is none, or if its handler asks for tombstones.
	EmptyEvent(m inbox.Message) (kind string, declared bool)
	// TypeFrom returns the rule that finds the type of a message, or nil for the usual headers.
	TypeFrom() inbox.Key
}

// TypeRuleOf returns the TypeFrom of the consumer with this key rule, or nil.
func TypeRuleOf(key inbox.Key) inbox.Key {
	if typed, ok := key.(TypedRule); ok {
		return typed.TypeFrom()
	}

	return nil
}
