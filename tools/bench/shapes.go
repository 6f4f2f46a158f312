package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/router/service"
)

// A shape is the statements of a handler that adds 1 to its own row of effects. $1 is that row. $2 is the result of the
// last SELECT.
type shape struct {
	title      string
	statements []string
}

const (
	readEffect = "SELECT n FROM effects WHERE id = $1"
	saveEffect = "UPDATE effects SET n = $2 + 1 WHERE id = $1"
	readRecord = "SELECT effect FROM movements WHERE effect = $1"
)

// shapes are the lines of the table of what the checks against lost updates cost.
var shapes = []shape{
	{"atomic update", []string{update}},
	{"lock and save", []string{readEffect + " FOR UPDATE", saveEffect}},
	{"version check", []string{readEffect, "UPDATE effects SET n = n + 1 WHERE n = $2 AND id = $1"}},
	{"read and save", []string{readEffect, saveEffect}},
	{"aggregate and save", []string{"SELECT max(n) FROM effects WHERE id = $1", saveEffect}},
	{"look up a key and insert", []string{readRecord, record, update}},
	{"count and insert", []string{"SELECT count(*) FROM movements WHERE effect BETWEEN $1 - 9 AND $1", record, update}},
	{"insert and read back", []string{update, record, readRecord}},
	{"write and read another table", []string{update, readRecord}},
	{"write and search the same table", []string{update, "SELECT count(*) FROM effects WHERE id IN ($1, -1)"}},
}

var shapeDatabases = []struct{ name, store string }{{"PostgreSQL", onPQ}, {"MariaDB", onMariaDB}}

// The rows of shapes begin with shapePrefix. Each has a peer that declares READ COMMITTED, which turns the checks off.
const (
	shapePrefix = "shape, "
	unchecked   = "unchecked"
)

func (s shape) row(database string) string { return shapePrefix + database + ", " + s.title }

func shapeRows() (all []system) {
	for _, database := range shapeDatabases {
		for _, s := range shapes {
			row := system{name: s.row(database.name), store: database.store, workers: 8, slow: true}
			peer := row
			peer.name += " " + unchecked
			peer.run = s.runAt(sql.LevelReadCommitted)

			row.peer = peer.name
			row.run = s.runAt(sql.LevelDefault)
			all = append(all, row, peer)
		}
	}
	return all
}

func (s shape) runAt(level sql.IsolationLevel) func(context.Context, work) error {
	return func(ctx context.Context, w work) error {
		svc, _, closeAll, err := app{isolation: level}.open(ctx, w)
		if err != nil {
			return err
		}
		defer closeAll()

		service.Handle(svc, service.Topic[event]{Name: w.Queue}, func(ctx context.Context, e event) error {
			return s.apply(ctx, svc.DB(), w, e.N)
		}, service.Options{Key: "json:/id"})
		return svc.Run(ctx)
	}
}

func (s shape) apply(ctx context.Context, db *sql.DB, w work, row int) error {
	var read int
	for _, statement := range s.statements {
		query, args := numbered(statement, map[byte]int{'1': row, '2': read})

		var err error
		if strings.HasPrefix(query, "SELECT") {
			err = db.QueryRowContext(ctx, w.store.text(query), args...).Scan(&read)
		} else {
			_, err = db.ExecContext(ctx, w.store.text(query), args...)
		}
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return err
		}
	}
	return nil
}

// numbered gives each parameter a number and an argument of its own, as MariaDB needs.
func numbered(statement string, values map[byte]int) (query string, args []any) {
	parts := strings.Split(statement, "$")
	for i, part := range parts[1:] {
		args = append(args, values[part[0]])
		parts[i+1] = fmt.Sprint(len(args), part[1:])
	}
	return strings.Join(parts, "$"), args
}

// addShapeTable compares each shape with itself without the checks.
func (r *report) addShapeTable() {
	head := []string{"checked/unchecked"}
	for _, database := range shapeDatabases {
		head = append(head, database.name, "round trips")
	}

	var lines [][]string
	for _, s := range shapes {
		var cells []string
		for _, database := range shapeDatabases {
			row := s.row(database.name)
			cells = append(cells, r.ratioCell(row, unchecked, "rate"), r.pairCell(row, unchecked, "round trips", "%.2g"))
		}
		if strings.Join(cells, "") != "" {
			lines = append(lines, append([]string{s.title}, cells...))
		}
	}
	r.addTable(head, lines)
}
