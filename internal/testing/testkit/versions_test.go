package testkit_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
)

// scripts/services falls back to the system's programs, so a target that names versions first asks the running servers.
func TestServerVersions(t *testing.T) {
	wanted := strings.Fields(os.Getenv("SEKALI_VERSIONS"))
	if len(wanted) == 0 {
		t.Skip(`runs in the targets of make that name VERSIONS, such as "make test-versions"`)
	}

	for _, pair := range wanted {
		server, want, _ := strings.Cut(pair, "=")
		got := reportedVersion(t, server)
		t.Logf("%s reports %s", server, got)
		if !regexp.MustCompile(`^` + regexp.QuoteMeta(want) + `\b`).MatchString(got) {
			t.Errorf("want %s %s: run scripts/services down, which stops the servers of earlier runs, and unset their URLs",
				server, want)
		}
	}
}

// reportedVersion takes the name of the server's package in conda-forge, or of its folder in scripts.
func reportedVersion(t *testing.T, server string) (version string) {
	t.Helper()
	switch server {
	case "postgresql":
		version = connectPostgres(t, testkit.Postgres(t)).PgConn().ParameterStatus("server_version")
	case "mysql-server":
		db := openMariaDB(t, testkit.MariaDB(t))
		testkit.Must(t, db.QueryRowContext(t.Context(), "SELECT VERSION()").Scan(&version))
	case "rabbitmq-server":
		version, _ = testkit.Dial(t, testkit.RabbitMQ(t)).Properties["version"].(string)
	case "artemis":
		version = strings.Trim(testkit.ManageArtemis(t, testkit.ArtemisURL(t), "broker", "getVersion"), `[]"`)
	case "kafka": // it reports only the versions of its requests
		request := kmsg.ApiVersionsRequest{ClientSoftwareName: "test", ClientSoftwareVersion: "1"}
		answer, err := request.RequestWith(t.Context(), kafkakit.Client(t, testkit.KafkaURL(t)))
		testkit.Must(t, err)
		version = strings.TrimPrefix(kversion.FromApiVersionsResponse(answer).VersionGuess(), "v")
	default:
		t.Fatalf("unknown server %q: use postgresql, mysql-server, rabbitmq-server, artemis or kafka", server)
	}

	return version
}
