package input

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// MaxRange is how many IDs the ranges of one command can have together. Each of them is looked up by itself.
const MaxRange = 1000

// ID is one of the IDs that an operator has typed.
type ID struct {
	// Text is the ID as lists print it: "7", "mail:7", or "o7" for a retry in an outbox.
	Text string
	// InRange says that the operator has not named this ID, but a range with it. IDs have gaps, so it need not exist.
	InRange bool
}

// NoIDError has the part of a text that is neither an ID nor a range.
type NoIDError struct{ Text string }

func (e NoIDError) Error() string { return fmt.Sprintf("%.100q is not an ID", e.Text) }

var (
	// idRange has the prefix and the number of the first ID, and of the last one if there is a range.
	idRange = regexp.MustCompile(`^((?:.+?:)?o?)\+?(\d+)(?:(?:-|–|\.\.)((?:.+:)?o?)(\d+))?$`)
	// digitRuns match numbers with commas between them, and with spaces.
	digitRuns = []*regexp.Regexp{regexp.MustCompile(`\d+(?:,\d+)+`), regexp.MustCompile(`\d+(?: \d+)+`)}
	// groupedNumber is a run that can also be one number with thousands separators, such as 1,234 or 101,102.
	groupedNumber = regexp.MustCompile(`^\d{1,3}(?:[, ]\d{3})+$`)
)

// ParseIDs reads IDs that are separated by commas, semicolons or white space, and ranges such as 1-3 or mail:1-3.
// It ignores quotation marks and invisible characters around each. The result has each ID once.
func ParseIDs(texts ...string) ([]ID, error) {
	list := idList{places: make(map[string]int)}
	for _, text := range texts {
		if strings.TrimFunc(text, isPadding) == "" {
			return nil, NoIDError{text}
		}
		if err := refuseGroupedNumbers(text); err != nil {
			return nil, err
		}

		for word := range strings.FieldsFuncSeq(text, separatesWords) {
			if err := list.addWord(word); err != nil {
				return nil, err
			}
		}
	}

	return list.ids, nil
}

// separatesWords is false for the no-break spaces, because spreadsheets and the web console put them between thousands.
func separatesWords(r rune) bool { return strings.ContainsRune(" \t\r\n", r) }

// refuseGroupedNumbers keeps the ID that a spreadsheet has printed as 1,234 from being read as the IDs 1 and 234.
func refuseGroupedNumbers(text string) error {
	for _, pattern := range digitRuns {
		for _, run := range pattern.FindAllString(text, -1) {
			if groupedNumber.MatchString(run) {
				return fmt.Errorf("%.100q can be one ID or several: write %.100s for one, or give each ID as its own argument",
					run, strings.NewReplacer(",", "", " ", "").Replace(run))
			}
		}
	}

	return nil
}

// idList collects the result of ParseIDs.
type idList struct {
	ids      []ID
	places   map[string]int // in ids, by ID.Text
	inRanges int64
}

// addWord adds the IDs and ranges of a text without white space.
func (l *idList) addWord(word string) error {
	var table string
	for _, item := range strings.FieldsFunc(word, func(r rune) bool { return r == ',' || r == ';' }) {
		item = strings.TrimFunc(item, isPadding)
		if item == "" {
			continue
		}

		m := idRange.FindStringSubmatch(item)
		if m == nil {
			return NoIDError{item}
		}

		own := strings.TrimSuffix(m[1], "o")
		if own == "" && table != "" { // a plain ID can be that of another database
			return fmt.Errorf("%.100q does not say where %s is: give each ID its name, as in %s%[2]s", word, item, table)
		}
		table = own

		if err := l.addItem(item, m[1], m[2], m[3], m[4]); err != nil {
			return err
		}
	}

	return nil
}

// addItem adds one ID, or a range if lastNumber is not empty.
func (l *idList) addItem(item, prefix, firstNumber, lastPrefix, lastNumber string) error {
	first, err := strconv.ParseInt(firstNumber, 10, 64)
	if err != nil || first == 0 {
		return NoIDError{item}
	}
	if lastNumber == "" {
		l.add(prefix, first, false)
		return nil
	}

	last, err := strconv.ParseInt(lastNumber, 10, 64)
	samePrefix := lastPrefix == "" || lastPrefix == prefix || lastPrefix == "o" && strings.HasSuffix(prefix, "o")
	switch {
	case !samePrefix:
		return fmt.Errorf("the range %.100s begins and ends in different tables: give one range for each", item)
	case err != nil || last-first >= MaxRange-l.inRanges:
		return fmt.Errorf("the range %.100s is too long: the ranges of one command can have %d IDs; "+
			"choose more with the flags of the command, or run it several times", item, MaxRange)
	case last < first:
		return fmt.Errorf("the range %.100s ends before it begins: write the lower ID first, and both in full", item)
	}

	l.inRanges += last - first + 1
	for n := range last - first + 1 {
		l.add(prefix, first+n, true)
	}

	return nil
}

func (l *idList) add(prefix string, number int64, inRange bool) {
	text := prefix + strconv.FormatInt(number, 10)
	if at, seen := l.places[text]; seen {
		l.ids[at].InRange = l.ids[at].InRange && inRange
		return
	}

	l.places[text] = len(l.ids)
	l.ids = append(l.ids, ID{Text: text, InRange: inRange})
}
