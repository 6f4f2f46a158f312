package redisinbox

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	opOpen = "open redisinbox"
	// probeKey never exists. In a cluster, it is in another slot than otherProbeKey.
	probeKey      = prefix + "claim::a"
	otherProbeKey = prefix + "claim::b"

	grant = "ACL SETUSER <user> ~" + prefix + "* +@read +@write +@transaction +eval +evalsha +time +ping"
)

// check returns an error if the inbox cannot work with this server or user. It writes nothing.
func (s *store) check(ctx context.Context, log *slog.Logger) error {
	err := s.client.MGet(ctx, probeKey, otherProbeKey).Err()
	if err == nil {
		err = s.checkCommands(ctx, log)
	}

	switch {
	case replied(err, "CROSSSLOT", "MOVED", "ASK", "CLUSTERDOWN"):
		return driver.ConfigErrorf(opOpen, "the server is in cluster mode, where one commit cannot write keys of "+
			"several slots: use a server without cluster mode, or Sentinel: %w", err)
	case denied(err):
		return driver.ConfigErrorf(opOpen, "a command that the inbox needs is disabled or not permitted: "+
			"enable it, or run %s: %w", grant, err)
	case err != nil && !replied(err, "LOADING", "MASTERDOWN"): // consumers wait for these
		return &driver.Error{Op: opOpen, Class: s.Class(err), Err: err}
	}

	return s.checkEviction(ctx, log)
}

// checkCommands tries the commands of a claim. A user who can open claims and not commit them would run each
// handler again and again. One who cannot open them runs none, and can still inspect the inbox.
func (s *store) checkCommands(ctx context.Context, log *slog.Logger) error {
	if err := s.client.SetXX(ctx, probeKey, "", 0).Err(); denied(err) || redis.IsReadOnlyError(err) {
		log.WarnContext(ctx, "Redis accepts no writes from this client, so it cannot consume messages: "+
			"connect to the primary, or run "+grant, "err", err)
		return nil
	}

	_, inTransaction := s.client.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Get(ctx, probeKey).Err() })
	for _, err := range []error{
		s.client.Ping(ctx).Err(),
		s.client.Time(ctx).Err(),
		s.client.Get(ctx, probeKey).Err(),
		s.client.Del(ctx, probeKey).Err(),
		release.Eval(ctx, s.client, nil).Err(),
		release.EvalSha(ctx, s.client, nil).Err(),
		inTransaction,
	} {
		if _, answered := errors.AsType[redis.Error](err); denied(err) || err != nil && !answered {
			return err
		}
	}
	return nil
}

// checkEviction refuses a server that deletes keys when its memory is full. Claims expire, so the volatile policies
// delete them, too.
func (s *store) checkEviction(ctx context.Context, log *slog.Logger) error {
	info, err := s.client.Info(ctx, "memory").Result()
	policy := field(info, "maxmemory_policy")

	switch {
	case err != nil, policy == "": // INFO is in the ACL category @dangerous
		log.WarnContext(ctx, "cannot check whether Redis evicts claims: "+
			"make sure that maxmemory-policy is noeviction, or allow INFO", "err", err)
	case policy != "noeviction" && field(info, "maxmemory") != "0":
		return driver.ConfigErrorf(opOpen, "with the maxmemory-policy %s, Redis deletes claims when its memory is full, so "+
			"duplicates would run again: set maxmemory-policy to noeviction, or keep the claims on a Redis that is no cache", policy)
	}

	return nil
}

// denied reports whether an ACL or rename-command has taken a command away.
func denied(err error) bool { return replied(err, "NOPERM", "unknown command") }

func replied(err error, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return redis.HasErrorPrefix(err, p) })
}
