package redisinbox

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	consumersKey = prefix + "consumers" // a hash: one field for each consumer
	actionsKey   = prefix + "actions"   // a list, the newest first
	processKeys  = prefix + "process:"
	// processAge is how long a process that has ended stays in the list.
	processAge = 24 * time.Hour
	// page is how many keys are read at once.
	page = 1000
)

// row is a consumer as Redis has it.
type row struct {
	driver.Consumer

	Mode string `json:"mode"`
}

func encodeRow(c driver.Consumer) (string, error) {
	text, err := json.Marshal(row{c, c.Mode.String()})
	return string(text), err
}

func decodeRow(text string) (driver.Consumer, error) {
	var r row
	err := json.Unmarshal([]byte(text), &r)
	if err == nil {
		r.Consumer.Mode, err = driver.ParseMode(r.Mode)
	}
	if err != nil {
		return driver.Consumer{}, fmt.Errorf("read a consumer of %s: %w", consumersKey, err)
	}
	return r.Consumer, nil
}

// Clock implements driver.Admin.
func (s *store) Clock(ctx context.Context) (time.Time, error) {
	now, err := s.client.Time(ctx).Result()
	return now.UTC(), err
}

// Lookup implements driver.Admin.
func (s *store) Lookup(ctx context.Context, cs []driver.Claim) ([]driver.Record, error) {
	var now *redis.TimeCmd
	var rows *redis.MapStringStringCmd
	var values *redis.SliceCmd
	_, err := s.client.TxPipelined(ctx, func(p redis.Pipeliner) error {
		now, rows, values = p.Time(ctx), p.HGetAll(ctx, consumersKey), p.MGet(ctx, recordKeys(cs)...)
		return nil
	})
	if err != nil {
		return nil, err
	}
	horizons := make(map[string]time.Time)
	for name, text := range rows.Val() {
		c, err := decodeRow(text)
		if err != nil {
			return nil, err
		}
		horizons[name] = c.Horizon
		if expired := now.Val().Add(-s.keep).UTC(); expired.After(c.Horizon) {
			horizons[name] = expired
		}
	}
	records := make([]driver.Record, len(cs))
	for i, c := range cs {
		if records[i], err = decode(c, values.Val()[i], now.Val()); err != nil {
			return nil, err
		}
		records[i].Content = decodeContent(records[i], values.Val()[len(cs)+i])
		records[i].Horizon = horizons[c.Consumer]
	}
	return records, nil
}

// Register implements driver.Admin.
func (s *store) Register(ctx context.Context, c driver.Consumer) (driver.Consumer, error) {
	err := s.insert(ctx, driver.Consumer{Name: c.Name, Service: c.Service, Queue: c.Queue, KeyRule: c.KeyRule, Mode: c.Mode})
	if err != nil {
		return c, err
	}
	c, _, err = s.Consumer(ctx, c.Name)
	return c, err
}

// insert writes the row of a consumer if there is none. Its horizon is now.
func (s *store) insert(ctx context.Context, c driver.Consumer) (err error) {
	if c.Horizon, err = s.Clock(ctx); err != nil {
		return err
	}
	text, err := encodeRow(c)
	if err != nil {
		return err
	}
	return s.client.HSetNX(ctx, consumersKey, c.Name, text).Err()
}

// Consumer implements driver.Admin. If Redis has lost the row of a consumer that this process knows, it
// writes the row again, or the consumer would stop until the next start.
func (s *store) Consumer(ctx context.Context, name string) (c driver.Consumer, ok bool, err error) {
	text, err := s.client.HGet(ctx, consumersKey, name).Result()
	if known, _ := s.rows.Load(name); errors.Is(err, redis.Nil) && known != nil {
		if err := s.insert(ctx, known.(driver.Consumer)); err != nil { //nolint:forcetypeassert // nothing else is put in
			return c, false, err
		}
		text, err = s.client.HGet(ctx, consumersKey, name).Result()
	}
	switch {
	case errors.Is(err, redis.Nil):
		return c, false, nil
	case err != nil:
		return c, false, err
	}
	c, err = decodeRow(text)
	if err == nil {
		s.rows.Store(name, c)
	}
	return c, err == nil, err
}

// Consumers implements driver.Admin.
func (s *store) Consumers(ctx context.Context) ([]driver.Consumer, error) {
	rows, err := s.client.HVals(ctx, consumersKey).Result()
	if err != nil {
		return nil, err
	}
	all := make([]driver.Consumer, len(rows))
	for i, text := range rows {
		if all[i], err = decodeRow(text); err != nil {
			return nil, err
		}
		s.rows.Store(all[i].Name, all[i])
	}
	slices.SortFunc(all, func(a, b driver.Consumer) int { return cmp.Compare(a.Name, b.Name) })
	return all, nil
}

// scan calls fn with the keys that begin with a text, and their values.
func (s *store) scan(ctx context.Context, start string, fn func(key, value string) error) error {
	pattern := strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "]", `\]`).Replace(start) + "*"
	for cursor, first := uint64(0), true; first || cursor != 0; first = false {
		keys, next, err := s.client.Scan(ctx, cursor, pattern, page).Result()
		if err != nil {
			return err
		}
		cursor = next
		if len(keys) == 0 {
			continue
		}
		values, err := s.client.MGet(ctx, keys...).Result()
		if err != nil {
			return err
		}
		for i, value := range values {
			if text, ok := value.(string); ok {
				if err := fn(keys[i], text); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// Stats implements driver.Admin. It reads all keys of the database.
func (s *store) Stats(ctx context.Context, consumer string) (st driver.Stats, err error) {
	start, seen := claimKey(driver.Claim{Consumer: consumer}), make(map[string]bool) // SCAN can return a key twice
	err = s.scan(ctx, start, func(key, value string) error {
		r, err := decode(driver.Claim{Consumer: consumer, Key: strings.TrimPrefix(key, start)}, value, time.Time{})
		if err != nil || !r.Found || seen[key] {
			return err
		}
		seen[key] = true
		st.Claims++
		if r.Split() {
			st.Splits++
		}
		if st.Oldest.IsZero() || r.ProcessedAt.Before(st.Oldest) {
			st.Oldest = r.ProcessedAt
		}
		if r.ProcessedAt.After(st.Newest) {
			st.Newest = r.ProcessedAt
		}
		return nil
	})
	if err == nil {
		st.Now, err = s.Clock(ctx)
	}
	return st, err
}

// Actions implements driver.Admin.
func (s *store) Actions(ctx context.Context, limit int) ([]driver.Action, error) {
	rows, err := s.client.LRange(ctx, actionsKey, 0, int64(limit)-1).Result()
	if err != nil {
		return nil, err
	}
	all := make([]driver.Action, len(rows))
	for i, text := range rows {
		if err := json.Unmarshal([]byte(text), &all[i]); err != nil {
			return nil, fmt.Errorf("read an action of %s: %w", actionsKey, err)
		}
	}
	return all, nil
}

// Report implements driver.Admin.
func (s *store) Report(ctx context.Context, p driver.Process) error {
	key := processKeys + url.QueryEscape(p.Consumer) + ":" + p.Name
	now, err := s.Clock(ctx)
	if err != nil {
		return err
	}
	text, err := s.client.Get(ctx, key).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		return err
	}
	var before driver.Process
	if _ = json.Unmarshal([]byte(text), &before); before.Stopped != p.Stopped || before.Ended != p.Ended || before.Since.IsZero() {
		before.Since = now
	}
	p.Since, p.Seen = before.Since, now
	row, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return s.client.Set(ctx, key, row, processAge).Err()
}

// Processes implements driver.Admin.
func (s *store) Processes(ctx context.Context) ([]driver.Process, error) {
	now, err := s.Clock(ctx)
	if err != nil {
		return nil, err
	}
	all := make(map[string]driver.Process)
	err = s.scan(ctx, processKeys, func(key, value string) error {
		var p driver.Process
		if err := json.Unmarshal([]byte(value), &p); err != nil {
			return fmt.Errorf("read %s: %w", key, err)
		}
		p.Silent = max(0, now.Sub(p.Seen))
		all[key] = p
		return nil
	})
	return slices.SortedFunc(maps.Values(all), func(a, b driver.Process) int {
		return cmp.Or(cmp.Compare(a.Consumer, b.Consumer), cmp.Compare(a.Name, b.Name))
	}), err
}

// replace changes a field of a hash, or deletes a key, if the value is still the one that was read. It adds the
// actions in the same step.
var replace = redis.NewScript(`
local field, before, after = ARGV[1], ARGV[2], ARGV[3]
if field == '' then
  if redis.call('GET', KEYS[1]) ~= before then return 0 end
  redis.call('DEL', KEYS[1], KEYS[3])
else
  if redis.call('HGET', KEYS[1], field) ~= before then return 0 end
  redis.call('HSET', KEYS[1], field, after)
end
for i = 4, #ARGV do redis.call('LPUSH', KEYS[2], ARGV[i]) end
return 1`)

func (s *store) replace(ctx context.Context, now time.Time, keys []string, field, before, after string, actions ...driver.Action) (done bool, err error) {
	args := []any{field, before, after}
	for _, a := range actions {
		a.At = now
		text, err := json.Marshal(a)
		if err != nil {
			return false, err
		}
		args = append(args, text)
	}
	return replace.Run(ctx, s.client, keys, args...).Bool()
}

// Forget implements driver.Admin.
func (s *store) Forget(ctx context.Context, c driver.Claim, a driver.Action) (ok bool, err error) {
	now, err := s.Clock(ctx)
	if err != nil {
		return false, err
	}
	value, err := s.client.Get(ctx, claimKey(c)).Result()
	if errors.Is(err, redis.Nil) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	r, err := decode(c, value, now)
	if err != nil || !r.Found {
		return false, err
	}
	if err := inboxlink.CheckClaim(r, a.Version); err != nil {
		return false, err
	}
	a.Detail = fmt.Sprintf("processed at %s, fingerprint %s", r.ProcessedAt.Format(time.RFC3339Nano), hex.EncodeToString(r.Fingerprint))
	if r.Split() {
		a.Detail += " (split)"
	}
	return s.replace(ctx, now, []string{claimKey(c), actionsKey, contentKey(c)}, "", value, "", a)
}

// Change implements driver.Admin.
func (s *store) Change(ctx context.Context, name string, edit driver.EditConsumer) (driver.Consumer, error) {
	for {
		now, err := s.Clock(ctx)
		if err != nil {
			return driver.Consumer{}, err
		}
		before, err := s.client.HGet(ctx, consumersKey, name).Result()
		if errors.Is(err, redis.Nil) {
			err = driver.ErrNotRegistered
		}
		if err != nil {
			return driver.Consumer{}, err
		}
		c, err := decodeRow(before)
		if err != nil {
			return c, err
		}
		c, actions, err := edit(c, now)
		if err != nil {
			return c, err
		}
		after, err := encodeRow(c)
		if err != nil {
			return c, err
		}
		if done, err := s.replace(ctx, now, []string{consumersKey, actionsKey}, name, before, after, actions...); done || err != nil {
			return c, err
		}
	}
}

// Rename implements driver.Admin.
func (s *store) Rename(context.Context, string, driver.EditConsumer) (int64, error) {
	return 0, errNoRename
}

// PurgeWindow implements driver.Admin.
func (s *store) PurgeWindow(context.Context, driver.PurgeWindow) ([]driver.PurgeCandidate, error) {
	return nil, errNoPurge
}

// PurgeStep implements driver.Admin.
func (s *store) PurgeStep(context.Context, driver.PurgeStep) (driver.PurgeResult, error) {
	return driver.PurgeResult{}, errNoPurge
}
