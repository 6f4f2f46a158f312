package testkit

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
)

// NewVirtualHost creates an empty virtual host on the shared broker and returns its URL; the host goes at the end of the test,
// with its queues, and closes the connections that are left. It skips the test when there is no broker.
func NewVirtualHost(t testing.TB) string {
	t.Helper()
	server, management, name := RabbitMQ(t), RabbitMQManagement(t), Name(t)
	u, err := url.Parse(server)
	if err != nil {
		t.Fatalf("parse %s: %v", variables[rabbitMQ], err)
	}
	manage(t, management, http.MethodPut, "/api/vhosts/"+name, "")
	t.Cleanup(func() { manage(t, management, http.MethodDelete, "/api/vhosts/"+name, "") })
	manage(t, management, http.MethodPut, "/api/permissions/"+name+"/"+url.PathEscape(u.User.Username()),
		`{"configure":".*","write":".*","read":".*"}`)
	u.Path = "/" + name
	return u.String()
}

// NewUser creates a user with these permissions in the virtual host of a URL, and returns the URL with that user. It goes at the
// end of the test.
func NewUser(t testing.TB, vhost, configure, write, read string) string {
	t.Helper()
	management, name := RabbitMQManagement(t), Name(t)
	u, err := url.Parse(vhost)
	if err != nil {
		t.Fatal("the URL of the virtual host is not valid")
	}
	permissions, err := json.Marshal(map[string]string{"configure": configure, "write": write, "read": read})
	if err != nil {
		t.Fatal(err)
	}
	manage(t, management, http.MethodPut, "/api/users/"+name, `{"password":"`+name+`","tags":""}`)
	t.Cleanup(func() { manage(t, management, http.MethodDelete, "/api/users/"+name, "") })
	manage(t, management, http.MethodPut, "/api/permissions"+u.Path+"/"+name, string(permissions))
	u.User = url.UserPassword(name, name)
	return u.String()
}

// SetPolicy gives a policy to the queues that match a pattern, in the virtual host of a URL. definition is JSON.
func SetPolicy(t testing.TB, vhost, pattern, definition string) {
	t.Helper()
	u, err := url.Parse(vhost)
	Must(t, err)

	body, err := json.Marshal(map[string]any{"pattern": pattern, "apply-to": "queues", "definition": json.RawMessage(definition)})
	Must(t, err)
	manage(t, RabbitMQManagement(t), http.MethodPut, "/api/policies"+u.Path+"/"+Name(t), string(body))
}

// Queues returns the names of the queues in the virtual host of a URL.
func Queues(t testing.TB, vhost string) (names []string) {
	t.Helper()
	u, err := url.Parse(vhost)
	Must(t, err)

	var queues []struct {
		Name string `json:"name"`
	}
	answer := manage(t, RabbitMQManagement(t), http.MethodGet, "/api/queues"+u.Path+"?columns=name", "")
	Must(t, json.Unmarshal(answer, &queues))
	for _, q := range queues {
		names = append(names, q.Name)
	}

	return names
}

// manage calls RabbitMQ's management API, and returns its answer.
func manage(t testing.TB, management, method, path, body string) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(management, "/")+path, strings.NewReader(body))
	if err != nil {
		t.Fatalf("use %s: %v", managementVariable, err)
	}
	request.Header.Set("Content-Type", "application/json")
	// No connection stays behind for a test that counts goroutines.
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatalf("%s %s on RabbitMQ's management API: %v (scripts/services status)", method, path, err)
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	Must(t, err)
	if response.StatusCode >= http.StatusMultipleChoices {
		t.Fatalf("%s %s on RabbitMQ's management API: %s: %s", method, path, response.Status, answer)
	}

	return answer
}
