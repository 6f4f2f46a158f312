package faults

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// parts is the values of a column, taken apart. So a random ID or a time does not hide what stands beside it.
type parts struct {
	counts map[part]int
	times  map[string][]float64 // by path: seconds since 1970, sorted
}

// part is a field of JSON, a word of a text, or the number of them.
type part struct{ path, value string }

var (
	timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d`)
	unixTime  = regexp.MustCompile(`^[12]\d{9}(\d{3}){0,3}$`) // in seconds, down to nanoseconds
	separator = regexp.MustCompile(`[\s,;|]+`)
)

func partsOf(values []string) parts {
	p := parts{counts: make(map[part]int), times: make(map[string][]float64)}
	for _, value := range values {
		p.add("", value)
	}
	for _, times := range p.times {
		slices.Sort(times)
	}
	return p
}

func (p parts) add(path, value string) {
	var object map[string]json.RawMessage
	var array []json.RawMessage
	var quoted string

	switch raw := []byte(value); {
	case !utf8.Valid(raw), value == "null":
		p.counts[part{path, value}]++
	case json.Unmarshal(raw, &object) == nil:
		p.counts[part{path + "{}", strconv.Itoa(len(object))}]++
		for name, field := range object {
			p.add(path+"."+name, string(field))
		}
	case json.Unmarshal(raw, &array) == nil:
		p.counts[part{path + "[]", strconv.Itoa(len(array))}]++
		for _, element := range array {
			p.add(path+"[*]", string(element))
		}
	case json.Unmarshal(raw, &quoted) == nil:
		p.addText(path, quoted)
	default:
		p.addText(path, value)
	}
}

func (p parts) addText(path, value string) {
	for _, found := range timestamp.FindAllString(value, -1) {
		if at, err := time.Parse(time.DateTime, strings.Replace(found, "T", " ", 1)); err == nil {
			p.times[path] = append(p.times[path], float64(at.Unix()))
		}
	}
	if unixTime.MatchString(value) {
		seconds, _ := strconv.ParseFloat(value[:10], 64) // they are digits
		p.times[path] = append(p.times[path], seconds)
	}
	if value != "" && value != "NULL" && value != "0" {
		p.counts[part{path + "!", "is set"}]++
	}

	words := separator.Split(value, -1)
	p.counts[part{path + "#", strconv.Itoa(len(words))}]++
	for _, word := range words {
		p.counts[part{path, word}]++
	}
}

// varying is what all undisturbed runs have in common in a column that differs between them.
type varying struct {
	parts

	spread map[string]float64 // by path: how many seconds their times are apart
}

func newVarying(values []string) *varying {
	return &varying{parts: partsOf(values), spread: make(map[string]float64)}
}

// learn keeps only what one more undisturbed run has, too.
func (v *varying) learn(values []string) {
	other := partsOf(values)
	for p, n := range v.counts {
		v.counts[p] = min(n, other.counts[p])
	}

	maps.DeleteFunc(v.times, func(path string, times []float64) bool { return len(times) != len(other.times[path]) })
	for path, times := range v.times {
		v.spread[path] = max(v.spread[path], distance(times, other.times[path]))
	}
}

// allows reports whether an undisturbed run could have left the values.
func (v *varying) allows(values []string) bool {
	other := partsOf(values)
	for p, n := range v.counts {
		if other.counts[p] < n {
			return false
		}
	}

	for path, times := range v.times {
		tolerance := time.Minute.Seconds() + 10*v.spread[path] // the clock goes on, and a time can have jitter
		if len(times) == len(other.times[path]) && distance(times, other.times[path]) > tolerance {
			return false
		}
	}
	return true
}

// distance returns the largest difference between two lists of the same length.
func distance(a, b []float64) (largest float64) {
	for i := range a {
		largest = max(largest, a[i]-b[i], b[i]-a[i])
	}
	return largest
}
