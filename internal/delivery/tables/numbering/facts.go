package numbering

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// The table of positions also has rows with facts about a consumer and its groups. Their keys begin with a control
// character, which no stored group has. Older releases never read them, and take them along in a rename.
const factMark = "\x01"

// FirstKey is the key of the first number of the consumer's groups.
const FirstKey = factMark + "first"

// FactPrefix begins the keys of one kind of fact. It ends with a slash.
type FactPrefix string

// The prefixes of Rules.Keys, CounterKey and CounterNameKeys.
const (
	RulesPrefix    FactPrefix = factMark + "rules/"
	CountersPrefix FactPrefix = factMark + "counter/"
	NamesPrefix    FactPrefix = factMark + "names/"

	failedPrefix FactPrefix = factMark + "failed/"
	formerPrefix FactPrefix = factMark + "former/"
)

// Range returns the half-open range of the keys that have the prefix.
func (p FactPrefix) Range() (from, to string) {
	return string(p), strings.TrimSuffix(string(p), "/") + "0"
}

// CounterKey is the key of the counter that numbers a group.
func CounterKey(group string) string { return CountersPrefix.groupKey(group) }

// FailedKey is the key of the last number of a group whose handler has failed.
func FailedKey(group string) string { return failedPrefix.groupKey(group) }

// FormerKey is the key of the counter that a stopped group had.
func FormerKey(group string) string { return formerPrefix.groupKey(group) }

func (p FactPrefix) groupKey(group string) string {
	sum := sha256.Sum256([]byte(group))
	return string(p) + hex.EncodeToString(sum[:16])
}

// Rules are the key rules with which a consumer reads the group and the number of a message.
type Rules struct{ Group, Number string }

// Keys returns the keys that store the rules.
func (r Rules) Keys() []string {
	return RulesPrefix.split(url.Values{"group": {r.Group}, "number": {r.Number}}.Encode())
}

// ParseRules reads the sorted keys that have RulesPrefix. ok is false if they store no rules.
func ParseRules(keys []string) (r Rules, ok bool) {
	text := RulesPrefix.join(keys)
	values, err := url.ParseQuery(text)
	return Rules{Group: values.Get("group"), Number: values.Get("number")}, err == nil && text != ""
}

// CounterNameKeys returns the keys that store the name of a counter. The value of their rows is the counter's hash.
func CounterNameKeys(hash int64, name string) []string {
	return namePrefix(hash).split(url.QueryEscape(name))
}

// ParseCounterName reads the sorted CounterNameKeys of one counter.
func ParseCounterName(keys []string) (name string, ok bool) {
	name, err := url.QueryUnescape(namePrefix(0).join(keys))
	return name, err == nil
}

func namePrefix(hash int64) FactPrefix { return FactPrefix(fmt.Sprintf("%s%016x/", NamesPrefix, hash)) }

// split spreads an ASCII text over numbered keys.
func (p FactPrefix) split(text string) (keys []string) {
	const pieceBytes = 200
	for piece := range slices.Chunk([]byte(text), pieceBytes) {
		keys = append(keys, fmt.Sprintf("%s%04d%s", p, len(keys), piece))
	}
	return keys
}

// join reverses split. It uses only the length of the prefix.
func (p FactPrefix) join(keys []string) string {
	var text strings.Builder
	for _, key := range keys {
		text.WriteString(key[min(len(key), len(p)+len("0000")):])
	}
	return text.String()
}
