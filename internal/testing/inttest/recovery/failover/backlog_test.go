//go:build cluster

package failover

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"time"
)

// missingError lists the effects that have not arrived, by order and then by step.
type missingError []effect

func (m missingError) Error() string {
	return fmt.Sprintf("%d effects are missing, first %v", len(m), []effect(m[:min(len(m), 10)]))
}

// awaitBacklog waits for all effects, for as long as their number grows.
func (w *world) awaitBacklog() {
	w.t.Helper()
	var reported time.Time
	for left := math.MaxInt; left > 0; {
		eventually(w.t, "another effect", func() error {
			err := w.audit()
			missing, ok := errors.AsType[missingError](err)
			if ok && time.Since(reported) > 20*time.Second {
				reported = time.Now()
				places, err := w.locate(missing)
				w.t.Logf("%v; their orders: %v (error: %v)", missing, places, err)
			}
			if err != nil && (!ok || len(missing) >= left) {
				return err
			}

			left = len(missing)
			return nil
		})
		pause(w.t.Context(), time.Second)
	}
}

// locate counts unfinished orders by their next step and their open dead letter.
func (w *world) locate(missing missingError) (map[string]int, error) {
	ctx, cancel := context.WithTimeout(w.t.Context(), plainTimeout)
	defer cancel()
	rows, err := w.db().QueryContext(ctx, "SELECT body, CONCAT(', letter ', state, ' for ', queue, ': ', shape) "+
		"FROM sekali_dead_letters WHERE state <> 'resolved' ORDER BY id")
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	letters := map[int]string{}
	for rows.Next() {
		var body []byte
		var place string
		var o order
		if err := rows.Scan(&body, &place); err != nil {
			return nil, err
		}
		if err := json.Unmarshal(body, &o); err != nil {
			return nil, err
		}
		letters[o.ID] = place
	}

	places := map[string]int{}
	for i, e := range missing {
		if i == 0 || missing[i-1].id != e.id {
			places["(not "+e.step+letters[e.id]+")"]++
		}
	}

	return places, rows.Err()
}
