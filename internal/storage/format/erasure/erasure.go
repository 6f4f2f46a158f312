// Package erasure takes an erased message out of the records that outlast it.
//
// An audit log must still say who did what and when, so its entries are not deleted. They get the hash of the key in
// place of the key. An entry about the message also loses what operators have typed, because any
// reason may name the customer. The columns that claim an action stay as they are, so a repeated form does not act again.
package erasure

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// Action is the name of an erase in the audit logs.
	Action = "erase"
	// Removed stands in place of a text.
	Removed = "(erased)"

	// joiners make one name of two words, as in "order-1" or "ada@example.com".
	joiners = "-_.:@/"
)

var (
	timerName  = regexp.MustCompile(` named "(?:[^"\\]|\\.)*"`)
	timerCause = regexp.MustCompile(`, caused by ("(?:[^"\\]|\\.)*")`)
)

// Keys are the key of an erased message, and the keys of the messages that it has caused.
type Keys struct {
	hashes map[string]string // by each form of a key, including its hash
	plain  []string          // the forms that are no hashes, the longest first
}

// Of takes a key as an operator has typed it, and further keys in stored form.
func Of(typed string, caused ...string) Keys {
	forms := wire.StoredForms(typed)
	k := Keys{hashes: map[string]string{typed: wire.HashKey(forms[0])}}
	for _, key := range slices.Concat(forms, caused) {
		hash := wire.HashKey(key)
		k.hashes[key] = hash
		k.hashes[hash] = hash
	}
	delete(k.hashes, "")

	for form, hash := range k.hashes {
		if form != hash {
			k.plain = append(k.plain, form)
		}
	}
	slices.SortFunc(k.plain, func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(a, b)) })

	return k
}

// Has reports whether a key, in any form, is one of k. It may have been redriven as new.
func (k Keys) Has(key string) bool {
	return k.hashes[key] != "" || k.hashes[wire.HashKey(wire.BaseKey(key))] != ""
}

// Hide replaces the keys in a text by their hashes. "order-1" is no key where it is a part of "order-12" or "order-1-b".
func (k Keys) Hide(text string) string {
	for _, key := range k.plain {
		for from := 0; ; {
			i := strings.Index(text[from:], key)
			if i < 0 {
				break
			}

			before, after := text[:from+i], text[from+i+len(key):]
			if endsInName(before) || beginsInName(after) {
				from += i + 1
				continue
			}
			text = before + k.hashes[key] + after
			from = len(text) - len(after)
		}
	}

	return text
}

func endsInName(text string) bool {
	last, size := utf8.DecodeLastRuneInString(text)
	if strings.ContainsRune(joiners, last) {
		last, _ = utf8.DecodeLastRuneInString(text[:len(text)-size])
	}

	return unicode.IsLetter(last) || unicode.IsDigit(last)
}

func beginsInName(text string) bool {
	first, size := utf8.DecodeRuneInString(text)
	if strings.ContainsRune(joiners, first) {
		first, _ = utf8.DecodeRuneInString(text[size:])
	}

	return unicode.IsLetter(first) || unicode.IsDigit(first)
}

// Entry returns an entry of an inbox's audit log as it may stay. The entry of an erase keeps its reason.
func (k Keys) Entry(a driver.Action) driver.Action {
	a.Why = k.Hide(a.Why)

	isErase := a.Action == Action || a.Action == audit.ActionOrderErase
	namesGroup := !isErase && strings.HasPrefix(a.Action, audit.OrderActionPrefix)
	if a.Key == "" || namesGroup { // Sekali reads such entries back as state, and they are about no single message
		return a
	}

	if k.Has(a.Key) || k.Has(causeOfTimer(a.Detail)) {
		a.Key = wire.HashKey(a.Key)
		a.Detail = timerName.ReplaceAllLiteralString(a.Detail, " named "+Removed)
		if !isErase {
			a.Why = Removed
		}
	}
	a.Detail = k.hideInDetail(a)

	return a
}

// hideInDetail takes care that a key such as "1" does not replace the numbers of a detail.
func (k Keys) hideInDetail(a driver.Action) string {
	if a.Action == audit.ActionMatched { // no other detail has keys without quotes
		return k.Hide(a.Detail)
	}

	for _, key := range k.plain {
		a.Detail = strings.ReplaceAll(a.Detail, strconv.Quote(key), strconv.Quote(k.hashes[key]))
	}

	return a.Detail
}

func causeOfTimer(detail string) (key string) {
	if m := timerCause.FindStringSubmatch(detail); m != nil {
		key, _ = strconv.Unquote(m[1])
	}

	return key
}
