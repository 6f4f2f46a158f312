package sqlstore

import (
	"regexp"
	"slices"
	"strings"
)

// effect is what the text of a statement shows about its writes. When in doubt, it is not readsOnly.
type effect uint8

const (
	readsOnly effect = iota
	mayWrite         // calls a function, or changes a setting
	changesData
	movesSavepoint
)

var (
	quotedOrComment = regexp.MustCompile(`(?s)'[^']*'|"[^"]*"|--[^\n]*|/\*.*?\*/|` + "`[^`]*`")
	wordOrCall      = regexp.MustCompile(`([\pL\w]+)\s*(\(?)`)
	leadingWrite    = regexp.MustCompile(`(?i)^\s*(INSERT|UPDATE|DELETE|COPY)\s`)

	// harmless are keywords and built-in functions that may stand before a parenthesis in a query that only reads.
	harmless = strings.Fields(`SELECT FROM JOIN ON USING WHERE AND OR NOT IN ANY ALL EXISTS AS BY OVER FILTER VALUES
		UNION DISTINCT HAVING WHEN THEN ELSE CAST COALESCE NULLIF IFNULL COUNT SUM MIN MAX AVG LOWER UPPER LENGTH NOW
		CONCAT REPLACE ROUND ABS UNNEST ARRAY_AGG ROW_NUMBER CURRENT_SETTING`)
)

func effectOf(query string) effect {
	if leadingWrite.MatchString(query) { // spares long statements the rest
		return changesData
	}

	bare := quotedOrComment.ReplaceAllStringFunc(query, func(s string) string {
		if s[0] == '-' || s[0] == '/' {
			return " "
		}
		return " quoted "
	})
	words := wordOrCall.FindAllStringSubmatch(strings.ToUpper(bare), -1)
	if len(words) == 0 {
		return mayWrite
	}

	switch words[0][1] {
	case "SELECT", "WITH", "VALUES", "TABLE", "SHOW", "EXPLAIN", "DESCRIBE":
	case "SAVEPOINT", "RELEASE", "ROLLBACK":
		return movesSavepoint
	case "SET", "PRAGMA":
		return mayWrite
	default:
		return changesData
	}

	e := readsOnly
	if strings.Contains(strings.TrimRight(bare, "; \t\r\n"), ";") || strings.Contains(query, `\'`) {
		e = mayWrite
	}
	for _, m := range words {
		switch word, called := m[1], m[2] != ""; {
		case word == "INTO", word == "UPDATE", word == "DELETE":
			return changesData
		case called && !slices.Contains(harmless, word):
			e = mayWrite
		}
	}
	return e
}
