package rabbit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/transport/port"
)

// management reads the broker's HTTP API.
type management struct {
	base   string // without user and password
	user   *url.Userinfo
	vhost  string
	server version // zero if it is not known yet
}

var (
	errNotThere      = errors.New("does not exist")
	errManagementURL = fmt.Errorf("%w: Management must be a URL like http://user:password@host:15672; characters like / ? # @ : %% in user or password must be percent-encoded", port.ErrManagement)
)

// newManagement repeats no part of the URL in its errors.
func newManagement(raw, vhost string) (*management, error) {
	u, err := url.Parse(raw)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User == nil {
		return nil, errManagementURL
	}
	m := &management{user: u.User, vhost: vhost}
	u.User = nil
	m.base = strings.TrimSuffix(u.String(), "/")
	return m, nil
}

func (m *management) get(ctx context.Context, path string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, m.base+path, http.NoBody)
	if err != nil {
		return fmt.Errorf("ask the %w: %w", port.ErrManagement, err)
	}
	request.Close = true
	password, _ := m.user.Password()
	request.SetBasicAuth(m.user.Username(), password)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("ask the %w: %w", port.ErrManagement, err)
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusNotFound:
		return errNotThere
	case http.StatusUnauthorized, http.StatusForbidden:
		return fmt.Errorf("%w at %s: %s: check user and password, and give the user the tag management and access to virtual host %q", port.ErrManagement, m.base, response.Status, m.vhost)
	default:
		return fmt.Errorf("%w at %s: %s", port.ErrManagement, m.base, response.Status)
	}
	const most = 8 << 20
	if err := json.NewDecoder(io.LimitReader(response.Body, most)).Decode(into); err != nil {
		return fmt.Errorf("answer of the %w at %s: %w", port.ErrManagement, m.base, err)
	}
	return nil
}

// queueSettings are the arguments or the policy definition of a queue. They are nil if the broker did not report them.
type queueSettings map[string]any

// UnmarshalJSON also accepts an empty array, which is how some versions of the broker encode "none".
func (s *queueSettings) UnmarshalJSON(text []byte) error {
	var list []json.RawMessage
	if json.Unmarshal(text, &list) == nil && list != nil && len(list) == 0 {
		*s = queueSettings{}
		return nil
	}
	return json.Unmarshal(text, (*map[string]any)(s))
}

func (m *management) queue(ctx context.Context, name string) (queueInfo, error) {
	q := queueInfo{vhost: m.vhost}
	if m.server.major == 0 {
		var overview struct {
			Version string `json:"rabbitmq_version"`
		}
		if err := m.get(ctx, "/api/overview", &overview); err != nil {
			return q, err
		}
		m.server = versionOf(overview.Version)
	}
	err := m.get(ctx, m.queuePath(name), &q)
	if err == nil && m.server.major >= 4 { // the policies in the statistics are some seconds old
		var now queueInfo
		if err = m.get(ctx, m.queuePath(name)+"?disable_stats=true", &now); now.Policies != nil {
			q.Policy = now.Policy
			q.OperatorPolicy = now.OperatorPolicy
			q.Policies = now.Policies
		}
	}
	if errors.Is(err, errNotThere) {
		return q, fmt.Errorf("%w at %s does not know queue %q of virtual host %q: does it belong to another broker?", port.ErrManagement, m.base, name, m.vhost)
	}
	if q.Policy != "" && q.OperatorPolicy != "" { // only their definitions show which one has a setting
		q.definition = m.definition(ctx, policiesPath, q.Policy)
		q.operatorDefinition = m.definition(ctx, operatorPoliciesPath, q.OperatorPolicy)
	}
	q.server = m.server.major
	q.keepsCounts = m.server.keepsCounts()
	return q, err
}

func (m *management) queuePath(name string) string {
	return "/api/queues/" + url.PathEscape(m.vhost) + "/" + url.PathEscape(name)
}

const (
	policiesPath         = "/api/policies/"
	operatorPoliciesPath = "/api/operator-policies/"
)

// policyInfo is the management API's description of a policy or an operator policy.
type policyInfo struct {
	Name       string        `json:"name"`
	Pattern    string        `json:"pattern"`
	Definition queueSettings `json:"definition"`
}

// policies lists one kind of policies. Not every user may do that.
func (m *management) policies(ctx context.Context, path string) (all []policyInfo, err error) {
	err = m.get(ctx, path+url.PathEscape(m.vhost), &all)
	return all, err
}

// definition returns the settings of a policy, or nil if they cannot be read.
func (m *management) definition(ctx context.Context, path, name string) queueSettings {
	policies, _ := m.policies(ctx, path)
	for _, p := range policies {
		if p.Name == name {
			return p.Definition
		}
	}
	return nil
}

// mayHavePolicy is false only if it is certain that no policy matches the queue.
func (m *management) mayHavePolicy(ctx context.Context, queue string) bool {
	for _, path := range []string{policiesPath, operatorPoliciesPath} {
		policies, err := m.policies(ctx, path)
		if err != nil {
			return true
		}

		for _, p := range policies {
			if matches, err := regexp.MatchString(p.Pattern, queue); matches || err != nil {
				return true
			}
		}
	}
	return false
}

// exchange returns the type of an exchange and the keys of its bindings.
func (m *management) exchange(ctx context.Context, name string) (kind string, keys []string, err error) {
	path := "/api/exchanges/" + url.PathEscape(m.vhost) + "/" + url.PathEscape(name)
	var exchange struct {
		Type string `json:"type"`
	}
	if err := m.get(ctx, path, &exchange); err != nil {
		return "", nil, err
	}
	var bindings []struct {
		Key string `json:"routing_key"`
	}
	if err := m.get(ctx, path+"/bindings/source", &bindings); err != nil {
		return "", nil, err
	}
	for _, b := range bindings {
		keys = append(keys, b.Key)
	}
	return exchange.Type, keys, nil
}
