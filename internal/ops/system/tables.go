package system

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// SharedTable is the default of System.Name.
const SharedTable = "shared"

// Table of dead letters. Its Inboxes judge them.
type Table struct {
	*dlq.Letters

	// Name is that of the first inbox in its database, or System.Name.
	Name string
	// Accounts reads a consumer's letters for a comparison with sent messages.
	Accounts letter.Accounts
	// Own says that the table is one of System.Own.
	Own bool
}

// Tables returns every table that is open, once: Letters, unless it is a stand-in, and then Own.
func (s *System) Tables() (all []Table) {
	if s.Letters != nil && !s.StandIn {
		all = append(all, Table{Letters: s.Letters, Name: cmp.Or(s.Name, SharedTable), Accounts: s.accounts})
	}

	return append(all, s.Own...)
}

// Several reports that letters can be in more than one table, so that an id needs the name of its table.
func (s *System) Several() bool {
	return s.Whole != nil || len(s.Own) > 0 || s.StandIn && len(private.Of(s.Letters).Inboxes()) > 1 ||
		slices.ContainsFunc(s.Unread(), func(u Unknown) bool { return u.Kind != LettersTable })
}

// Unread returns the Unknown that may hide dead letters.
func (s *System) Unread() []Unknown {
	return slices.DeleteFunc(slices.Clone(s.Unknown), func(u Unknown) bool { return !u.hidesLetters() })
}

// Ref is how an operator names a letter of a table: "mail:7", or "7" if there is only one table. An empty name
// stands for Letters.
func (s *System) Ref(table string, id int64) string {
	return Ref(s.Label(cmp.Or(table, s.Name, SharedTable)), id)
}

// Ref joins an id and the label of its table or database, which can be empty.
func Ref(label string, id int64) string {
	if label == "" {
		return strconv.FormatInt(id, 10)
	}

	return label + ":" + strconv.FormatInt(id, 10)
}

// Label is the name that output shows for a table: none if there is only one.
func (s *System) Label(name string) string {
	if !s.Several() {
		return ""
	}

	return name
}

// Unreachable says that the table could not be read.
func (t Table) Unreachable(err error) Unknown {
	if !t.Own {
		return Unknown{Kind: LettersTable, Err: err}
	}

	return Unknown{Kind: OwnLetters, Name: t.Name, Err: err}
}

// ErrNoTable means that no table has a name.
var ErrNoTable = errors.New("there is no table of dead letters with this name")

// In returns the part of the system that one table belongs to: its Letters are that table, and its Databases those
// that judge it. An empty name stands for Letters, or else the only table. The error is an Unknown if the table may
// exist, and otherwise ErrNoTable.
func (s *System) In(name string) (*System, error) {
	tables := s.Tables()
	var names []string
	for _, t := range tables {
		if t.Name == cmp.Or(s.Aliases[name], name) || name == "" && (!t.Own || len(tables) == 1) {
			return s.only(t), nil
		}
		names = append(names, t.Name)
	}
	for _, u := range s.Unknown {
		if u.About(PartInbox, name) || u.About(OwnLetters, name) || u.Kind == LettersTable && (name == "" || name == s.Name) {
			return nil, u
		}
	}

	return nil, fmt.Errorf("%q: %w; there are: %s", name, ErrNoTable, cmp.Or(strings.Join(names, ", "), "none"))
}

// Parts returns In for each of the Tables.
func (s *System) Parts() (all []*System) {
	for _, t := range s.Tables() {
		all = append(all, s.only(t))
	}

	return all
}

// ifSeveral returns the whole of a part that is taken from s.
func (s *System) ifSeveral() *System {
	if !s.Several() {
		return nil
	}

	return cmp.Or(s.Whole, s)
}

func (s *System) only(t Table) *System {
	one := *s
	one.Letters, one.Name, one.StandIn, one.Own, one.Whole = t.Letters, t.Name, false, nil, s.ifSeveral()
	one.accounts = t.Accounts
	one.Unknown = slices.DeleteFunc(slices.Clone(s.Unknown), func(u Unknown) bool {
		if !t.Own {
			return u.Kind == OwnLetters
		}
		return u.Kind != TheBroker && u.Name != t.Name
	})
	if t.Own {
		one.Databases = slices.DeleteFunc(slices.Clone(s.Databases), func(d Database) bool { return private.Of(t).Inbox(d.Name) == nil })
	}

	return &one
}

// Of returns the system with only the tables that can have the letters of a database's consumers: Letters, and its own.
func (s *System) Of(database string) *System {
	table := cmp.Or(s.Aliases[database], database)
	of := *s
	of.Whole = s.ifSeveral()
	of.Own = slices.DeleteFunc(slices.Clone(s.Own), func(t Table) bool { return t.Name != table })
	of.Unknown = slices.DeleteFunc(slices.Clone(s.Unknown), func(u Unknown) bool {
		return u.Kind == OwnLetters && u.Name != table || u.Kind == PartInbox && u.Name != database
	})

	return &of
}

// Complete returns the Tables, and an error if one that may exist cannot be read.
func (s *System) Complete() ([]Table, error) {
	return s.Tables(), Incomplete(s.Unread())
}

// Prefix begins a sentence about Letters with its name, if there are several tables.
func (s *System) Prefix() string {
	if !s.Several() {
		return ""
	}

	return "in " + s.Name + ": "
}
