package redisinbox

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	prefix = "sekali:"
	// openMark begins the value of a claim whose handler runs. Behind it is the token of the run.
	openMark = "open "
	// poll is how often a copy looks whether the other one has ended.
	poll = 20 * time.Millisecond
	// grace is how long a claim outlives the deadline of its run, so that a commit can finish.
	grace = 5 * time.Second
)

// store keeps each claim under a key of its own, so that Redis deletes it by itself.
type store struct {
	client *redis.Client
	keep   time.Duration
	rows   sync.Map // the consumers that this process has read, by name
}

var _ driver.Store = (*store)(nil)

func claimKey(c driver.Claim) string {
	return prefix + "claim:" + url.QueryEscape(c.Consumer) + ":" + c.Key
}

func claimKeys(cs []driver.Claim) []string {
	keys := make([]string, len(cs))
	for i, c := range cs {
		keys[i] = claimKey(c)
	}
	return keys
}

// encode returns the value of a committed claim.
func encode(at time.Time, fingerprint []byte) string {
	return strconv.FormatInt(at.UnixMicro(), 10) + " " + hex.EncodeToString(fingerprint)
}

// decode reads the value of a claim. Found is false if there is none, or if its handler runs.
func decode(c driver.Claim, value any, now time.Time) (driver.Record, error) {
	r := driver.Record{Claim: c}
	text, ok := value.(string)
	if !ok || strings.HasPrefix(text, openMark) {
		return r, nil
	}
	at, fingerprint, _ := strings.Cut(text, " ")
	micros, err := strconv.ParseInt(at, 10, 64)
	if err == nil {
		r.Fingerprint, err = hex.DecodeString(fingerprint)
	}
	if err != nil {
		return r, fmt.Errorf("claim %s has the value %q, which is not ours: %w", c, text, err)
	}
	if len(r.Fingerprint) == 0 {
		r.Fingerprint = nil
	}
	r.Found, r.ProcessedAt = true, time.UnixMicro(micros).UTC()
	r.Age = max(0, now.Sub(r.ProcessedAt))
	return r, nil
}

// MaxOpen implements driver.Store. A handler needs no connection.
func (s *store) MaxOpen() int { return 0 }

// Begin implements driver.Store.
func (s *store) Begin(ctx context.Context, c driver.Claim, wait time.Duration) (driver.Session, driver.Record, error) {
	if c.Key == "" {
		return &session{store: s}, driver.Record{Claim: c}, s.client.Ping(ctx).Err()
	}

	token := openMark + rand.Text()
	over := time.Now().Add(wait)
	for {
		session, records, err := s.begin(ctx, token, []driver.Claim{c})
		if !errors.Is(err, driver.ErrBusy) || time.Now().After(over) {
			if err != nil {
				return nil, driver.Record{}, err
			}
			return session, records[0], nil
		}
		select {
		case <-ctx.Done():
			return nil, driver.Record{}, context.Cause(ctx)
		case <-time.After(poll):
		}
	}
}

// BeginBatch implements driver.Store.
func (s *store) BeginBatch(ctx context.Context, cs []driver.Claim, _ time.Duration) (driver.Session, []driver.Record, error) {
	session, records, err := s.begin(ctx, openMark+rand.Text(), cs)
	if err != nil {
		return nil, nil, err
	}
	made := records[:0]
	for _, r := range records {
		if r.New {
			made = append(made, r)
		}
	}
	return session, made, nil
}

// begin opens the claims that do not exist. If the handler of another one runs, it opens none.
func (s *store) begin(ctx context.Context, token string, cs []driver.Claim) (_ *session, _ []driver.Record, err error) {
	run := &session{store: s, token: token}
	lease := grace
	if deadline, ok := ctx.Deadline(); ok {
		lease += time.Until(deadline)
	}
	keys := recordKeys(cs)
	var now *redis.TimeCmd
	var values *redis.SliceCmd
	defer func() {
		if err != nil {
			_ = run.Rollback(ctx)
		}
	}()
	_, err = s.client.TxPipelined(ctx, func(p redis.Pipeliner) error {
		now = p.Time(ctx)
		for _, key := range keys[:len(cs)] {
			p.SetNX(ctx, key, run.token, lease)
		}
		values = p.MGet(ctx, keys...)
		return nil
	})
	if err != nil {
		run.claims = cs // the server may have opened them
		return nil, nil, fmt.Errorf("open the claim: %w", err)
	}
	run.at = now.Val().UTC()
	records, busy := make([]driver.Record, len(cs)), false
	for i, c := range cs {
		value := values.Val()[i]
		if value == any(run.token) {
			records[i] = driver.Record{Claim: c, New: true, ProcessedAt: run.at}
			run.claims = append(run.claims, c)
			continue
		}
		var wrong error
		records[i], wrong = decode(c, value, run.at)
		records[i].Content = decodeContent(records[i], values.Val()[len(cs)+i])
		err = errors.Join(err, wrong)
		busy = busy || !records[i].Found
	}
	if err == nil && busy {
		err = driver.ErrBusy
	}
	return run, records, err
}

// markSplit replaces the fingerprint of a claim, if it is still the same one.
var markSplit = redis.NewScript(`
local value = redis.call('GET', KEYS[1])
if not value or string.sub(value, 1, #ARGV[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2], 'KEEPTTL')
return 1`)

// Split implements driver.Store.
func (s *store) Split(ctx context.Context, r driver.Record) (marked bool, err error) {
	return markSplit.Run(ctx, s.client, []string{claimKey(r.Claim)}, encode(r.ProcessedAt, nil), encode(r.ProcessedAt, driver.SplitMark())).Bool()
}
