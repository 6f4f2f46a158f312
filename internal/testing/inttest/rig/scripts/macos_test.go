package scripts

import (
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// newMac returns a machine with only tools that macOS has. Its OSTYPE keeps the scripts away from /proc.
func newMac(t *testing.T) *machine {
	t.Helper()
	m := newMachine(t, "awk bash cat cksum dirname env find head id mkdir mv od perl ps rm rmdir sed tr")
	m.env = append(m.env, "OSTYPE=darwin24")
	return m
}

// mockDocker records its calls. A running container is a file with the environment that it started with.
const mockDocker = `[ "$2" = --project-name ] || exit 0
environment=$5
shift 7
echo "$*" >>"$HOME/calls"
for last; do :; done
case $1 in
  up) cat "$environment" >"$HOME/$last" ;;
  ps) [ ! -e "$HOME/$last" ] || echo id ;;
  stop | kill | rm) rm -f "$HOME/$last" ;;
esac`

var owned = "services --instance private --owner " + strconv.Itoa(os.Getpid())

func TestGivenURLsNeedOnlyTheToolsOfMacOS(t *testing.T) {
	t.Parallel()
	m := newMac(t)
	var urls []string
	for _, name := range []string{"POSTGRES_URL", "MARIADB_DSN", "RABBITMQ_URL", "PGBOUNCER_URL", "ACTIVEMQ_URL"} {
		urls = append(urls, "SEKALI_"+name+"=given")
	}
	m.env = append(m.env, urls...)

	m.run("services run -- env", 0, urls...)
	m.run("services down", 0)
	m.lacks("state")
}

func TestDockerNeedsOnlyTheToolsOfMacOS(t *testing.T) {
	t.Parallel()
	m := newMac(t)
	m.script("bin/docker", mockDocker)

	m.run("services up redis", 0)
	m.run("services run -- env", 0, "SEKALI_PGBOUNCER_URL=postgres://sekali:sekali-test-", "/activemq.pem")
	m.contains(m.read("calls"), "exec -T activemq cat certificate.pem")
	m.run("services status redis postgres", 1, "redis     up", "postgres  down")
	m.run("services down", 0)
	m.contains(m.read("calls"), "down --volumes")
	m.lacks("state")
}

func TestContainersGetTheVariablesOfTheComposeFile(t *testing.T) {
	t.Parallel()
	m := newMac(t)
	m.script("bin/docker", mockDocker)

	m.run("services --instance stock up postgres mariadb rabbitmq redis activemq activemq6 artemis kafka", 0)
	for name, ports := range services {
		m.contains(m.read(name), "SEKALI_"+strings.ToUpper(name)+"_PASSWORD=sekali-test-")
		for _, variable := range ports {
			m.contains(m.read(name), variable+"=")
		}
	}
	m.contains(m.read("activemq"), "SEKALI_ACTIVEMQ_STOCK=yes")
}

func TestAPrivateContainerNeedsOnlyTheToolsOfMacOS(t *testing.T) {
	t.Parallel()
	m := newMac(t)
	m.script("bin/docker", mockDocker)

	var group sync.WaitGroup
	for range 3 {
		group.Go(func() { m.run(owned+" up rabbitmq", 0) })
	}
	group.Wait()
	if starts := strings.Count(m.read("calls"), "up --detach"); starts != 1 {
		t.Errorf("three calls at once started the container %d times", starts)
	}

	m.run("services down", 0, "instance private stays")
	m.run(owned+" kill rabbitmq", 0)
	m.run(owned+" status rabbitmq", 1, "stopped")
	m.run(owned+" restart rabbitmq", 0)
	m.run(owned+" status rabbitmq", 0)
	m.run(owned+" log rabbitmq", 0, "rabbitmq.log")
	m.run(owned+" ctl list_queues", 0)
	m.contains(m.read("calls"), "kill --signal KILL", "stop --timeout 60", "exec -T rabbitmq rabbitmqctl list_queues")
	m.run(owned+" down", 0)
	m.lacks("state")
}
