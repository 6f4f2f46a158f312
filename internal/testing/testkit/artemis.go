package testkit

import (
	"bufio"
	"crypto/sha256"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
)

// ArtemisURL returns the URL of the shared Artemis, artemis://user:password@host:port, or skips the test, as it does
// under -short. The port speaks AMQP 1.0, Core and STOMP. All tests share the broker, so a test takes the names of its
// addresses from [Name]. Some prefixes have a meaning:
//
//   - "fixed.": the broker creates neither the address nor its queue on first use.
//   - "fleeting.": the broker deletes what it has created, once that is empty and unused.
//   - "nodlq.": the dead letter address does not exist. For other addresses, it is DLQ.
//   - "owndlq.": the broker creates a dead letter queue for the address, on DLA.
//   - "four.": the broker gives a message up after four deliveries.
//   - "exclusive.": new queues are exclusive.
//   - "fail.", "block.", "drop.": the address is full at 20 kB, and has that address-full-policy.
func ArtemisURL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, artemis, variables[artemis])
}

// ArtemisTLSURL returns the shared Artemis's URL for TLS, or skips the test.
func ArtemisTLSURL(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, artemis, "SEKALI_ARTEMIS_TLS_URL")
}

// ArtemisCA returns the path of the PEM file with the shared Artemis's self-signed certificate, or skips the test.
func ArtemisCA(t testing.TB) string {
	t.Helper()
	return needInFullMatrix(t, artemis, "SEKALI_ARTEMIS_CA")
}

// ArtemisTLS returns a configuration that trusts only the certificate of [ArtemisCA], or skips the test.
func ArtemisTLS(t testing.TB) *tls.Config {
	t.Helper()
	return trusting(t, ArtemisCA(t))
}

// artemisRights has the order of the arguments of addSecuritySettings.
var artemisRights = []string{
	"send", "consume", "createDurableQueue", "deleteDurableQueue", "createNonDurableQueue", "deleteNonDurableQueue",
	"manage", "browse", "createAddress", "deleteAddress",
}

// ArtemisUser returns the broker's URL for a user that has only the given rights, by address pattern:
//
//	ArtemisUser(t, brokerURL, map[string][]string{"orders.#": {"consume"}, "activemq.management": {"manage"}})
//
// Rights on "#" apply everywhere. Of the other patterns, the broker uses only the closest match.
func ArtemisUser(t testing.TB, brokerURL string, rights map[string][]string) string {
	t.Helper()
	// The broker reads the roles from the user's name. They are hashed, so that an error that quotes the user does
	// not seem to name a right.
	role := func(pattern, right string) string { return fmt.Sprintf("%.4x", sha256.Sum256([]byte(pattern+right))) }

	roles := []string{"limited"}
	for pattern, granted := range rights {
		for _, right := range granted {
			if !slices.Contains(artemisRights, right) {
				t.Fatalf("unknown right %q: Artemis has %v", right, artemisRights)
			}
			roles = append(roles, role(pattern, right))
		}

		// The setting is the same for all users, so parallel tests can share a pattern.
		setting := []any{pattern}
		for _, right := range artemisRights {
			setting = append(setting, "sekali,"+role("#", right)+","+role(pattern, right))
		}
		ManageArtemis(t, brokerURL, "broker", "addSecuritySettings", setting...)
	}

	broker, err := url.Parse(brokerURL)
	Must(t, err)
	password, _ := broker.User.Password()
	broker.User = url.UserPassword(strings.Join(roles, "-"), password)
	return broker.String()
}

// ManageArtemis calls an operation of Artemis's management API, and returns the result as JSON. The resource is
// "broker", "address.NAME" or "queue.NAME". It uses STOMP, so it shares no code with the transport under test.
//
//	ManageArtemis(t, brokerURL, "broker", "destroyQueue", "orders", true)
func ManageArtemis(t testing.TB, brokerURL, resource, operation string, args ...any) string {
	t.Helper()
	broker, err := url.Parse(brokerURL)
	Must(t, err)
	password, _ := broker.User.Password()
	body, err := json.Marshal(append([]any{}, args...))
	Must(t, err)

	conn, err := net.Dial("tcp", broker.Host)
	Must(t, err)
	defer conn.Close()
	Must(t, conn.SetDeadline(time.Now().Add(time.Minute)))
	frames := bufio.NewReader(conn)
	exchange := func(want, request string) string {
		t.Helper()
		_, err := conn.Write([]byte(request + "\x00"))
		Must(t, err)
		frame, err := frames.ReadString(0)
		if err != nil || !strings.Contains(frame, want) {
			t.Fatalf("call %s%s on %s of Artemis: want %s, got %q, %v", operation, body, resource, want, frame, err)
		}
		return frame
	}

	replies := "fleeting." + token()
	exchange("CONNECTED", "CONNECT\nlogin:"+broker.User.Username()+"\npasscode:"+password+"\n\n")
	exchange("RECEIPT", "SUBSCRIBE\nreceipt:1\ndestination:"+replies+"\n\n")
	reply := exchange("_AMQ_OperationSucceeded:true", "SEND\ndestination:activemq.management\nreply-to:"+replies+
		"\n_AMQ_ResourceName:"+resource+"\n_AMQ_OperationName:"+operation+"\n\n"+string(body))

	// No receipt is asked for, because Artemis does not wait for its sending before it closes the connection.
	_, err = conn.Write([]byte("DISCONNECT\n\n\x00"))
	Must(t, err)
	_, err = io.Copy(io.Discard, frames)
	Must(t, err)

	_, result, _ := strings.Cut(reply, "\n\n[")
	return strings.TrimSuffix(result, "]\x00")
}
