package redisinbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// replaceAction changes an entry of the audit log, if it is still the one that was read.
var replaceAction = redis.NewScript(`
if redis.call('LINDEX', KEYS[1], ARGV[1]) ~= ARGV[2] then return 0 end
redis.call('LSET', KEYS[1], ARGV[1], ARGV[3])
return 1`)

// EditActions implements sqldb.ActionEditor.
func (s *store) EditActions(ctx context.Context, edit func(driver.Action) driver.Action) error {
	rows, err := s.client.LRange(ctx, actionsKey, 0, -1).Result()
	if err != nil {
		return err
	}

	for i, text := range rows {
		var a driver.Action
		if err := json.Unmarshal([]byte(text), &a); err != nil {
			return fmt.Errorf("read an action of %s: %w", actionsKey, err)
		}
		after := edit(a)
		if after == a {
			continue
		}

		edited, err := json.Marshal(after)
		if err != nil {
			return err
		}
		fromEnd := i - len(rows) // new entries come first, so this index stays right
		replaced, err := replaceAction.Run(ctx, s.client, []string{actionsKey}, fromEnd, text, edited).Bool()
		if err != nil {
			return err
		}
		if !replaced {
			return errors.New("another erase has changed the audit log meanwhile: try again")
		}
	}

	return nil
}
