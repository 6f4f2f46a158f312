package main

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

// workTime passes between the read and the write of a write-back.
const workTime = 3 * time.Millisecond

// writeBackRows returns the systems whose repository reads a row and saves it, at SERIALIZABLE. The peer of each is
// the same repository with the README's settings: concurrency 1, and no declared level.
func writeBackRows() (all []system) {
	for _, database := range []struct{ name, store string }{{"PostgreSQL", onPQ}, {"MariaDB", onMariaDB}} {
		for _, rows := range []int{5000, 20, 1} {
			s := system{store: database.store, slow: true, rows: rows, run: writeBack}
			s.name = fmt.Sprintf("write-back, %s, %d-row table", database.name, rows)

			peer := s
			peer.name, peer.oneLoop = s.name+", concurrency 1", true
			s.peer = peer.name
			all = append(all, s, peer)
		}
	}
	return all
}

func writeBack(ctx context.Context, w work) error {
	a := app{isolation: sql.LevelSerializable}
	if w.oneLoop {
		a = app{}
	}
	svc, _, closeAll, err := a.open(ctx, w)
	if err != nil {
		return err
	}
	defer closeAll()

	read := w.store.text("SELECT n FROM effects WHERE id = $1")
	save := w.store.text("UPDATE effects SET n = $1 WHERE id = $2")
	service.Handle(svc, service.Topic[event]{Name: w.Queue}, func(ctx context.Context, e event) error {
		w.runs.Add(1)

		row, n := rowOf(e.N, w.rows), 0
		if err := svc.DB().QueryRowContext(ctx, read, row).Scan(&n); err != nil {
			return err
		}
		time.Sleep(workTime)
		_, err := svc.DB().ExecContext(ctx, save, n+1, row)
		return err
	}, service.Options{Key: "json:/id"})

	return svc.Run(ctx)
}

// rowOf draws the row that a message changes. It is the same in each run of the message.
func rowOf(message, rows int) int { return rand.New(rand.NewPCG(uint64(message), 0)).IntN(rows) }

// checkBooks wants each row to have counted its messages.
func (r *report) checkBooks(name string, messages, rows int, books map[int]int) {
	for n := range messages {
		books[rowOf(n, rows)]--
	}

	var lost, doubled int
	for _, surplus := range books {
		lost, doubled = lost+max(-surplus, 0), doubled+max(surplus, 0)
	}
	r.add("messages", float64(messages), "")
	if lost+doubled > 0 {
		r.faultf("%s: %d updates lost, %d doubled", name, lost, doubled)
	}
}
