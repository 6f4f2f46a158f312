package errorkind

import "strings"

// Error masks quoted values, because they may be a customer's data. But Sekali's own errors quote what the program has
// declared, such as its topics, types and fields, and an operator needs these names to follow the error's advice.

const (
	quotedName = `"[^"\\]*"`
	quotedList = `\[(?:` + quotedName + ` ?)*\]`
	// versionedName is a name such as "orders.v2". A longer number may be an ID.
	versionedName = `"[A-Za-z_.:/-]+\d{1,2}(?:[._-][A-Za-z_.-]+)?"`
)

// declaredNames match these names, in their groups.
var declaredNames = strings.Join([]string{
	`\bthe handlers of (` + quotedName + `) take (` + quotedList + `)`,
	`\bits consumer has handlers for (` + quotedList + `|` + quotedName + `)`,
	`\b(?:Options\.Lane|has a handler for the message|its content type is) \(?(` + quotedName + `)`,
	`\bthe context for (` + quotedName + `) has no transaction`,
	`\bType is (` + quotedName + `), but `,
	`\bpublish: [^":]*\bmessages?(?: of one type)? to (` + quotedName + `)`,
	`\bencode \S+\.[A-Z]\S* for (` + quotedName + `)`,
	`\bheaders (` + quotedName + ` and ` + quotedName + `) have different values`,
	`\bthe fields are (` + quotedList + `)`,
	// What a message has in these errors differs from the declared name only in its spelling.
	`\bhas (` + quotedName + `), but the field of \S+ is (` + quotedName + `)`,
	`\bthe (?:body|CloudEvent) has (` + quotedName + `(?: for ` + quotedName + `| twice))`,
	`\b(?:consumer|exchange|handler|queue|topic|type) (` + versionedName + `)`,
}, "|")
