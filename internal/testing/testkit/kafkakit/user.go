package kafkakit

import (
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha512"
	"hash"
	"net/url"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// User is a login on the shared Kafka, for SCRAM-SHA-256 and SCRAM-SHA-512.
type User struct {
	t              testing.TB
	admin          *kgo.Client
	name, password string
}

// NewUser creates a user that has only the given rights. A right is an operation, a resource type and a name:
//
//	NewUser(t, "read topic orders", "read group billing")
func NewUser(t testing.TB, rights ...string) *User {
	t.Helper()
	u := &User{t: t, admin: Client(t, testkit.KafkaURL(t)), name: rand.Text(), password: rand.Text()}

	// The keys are the protocol's numbers of the mechanisms. A request may change a user only once.
	for mechanism, digest := range map[int8]func() hash.Hash{1: sha256.New, 2: sha512.New} {
		const iterations = 4096
		salted, err := pbkdf2.Key(digest, u.password, []byte(u.name), iterations, digest().Size())
		testkit.Must(t, err)
		request := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
		request.Upsertions = []kmsg.AlterUserSCRAMCredentialsRequestUpsertion{{
			Name: u.name, Mechanism: mechanism, Iterations: iterations, Salt: []byte(u.name), SaltedPassword: salted,
		}}
		response, err := request.RequestWith(t.Context(), u.admin)
		testkit.Must(t, err)
		testkit.Must(t, kerr.ErrorForCode(response.Results[0].ErrorCode))
	}

	// The broker applies changes in order, so it knows the login once it knows a later right.
	u.Grant("describe group " + u.name)
	for _, right := range rights {
		u.Grant(right)
	}
	return u
}

// URL returns [testkit.KafkaSASLURL] with the user's login.
func (u *User) URL() string { return u.loginAt(testkit.KafkaSASLURL(u.t)) }

// TLSURL returns [testkit.KafkaTLSURL] with the user's login.
func (u *User) TLSURL() string { return u.loginAt(testkit.KafkaTLSURL(u.t)) }

func (u *User) loginAt(brokerURL string) string {
	broker, err := url.Parse(brokerURL)
	testkit.Must(u.t, err)
	broker.User = url.UserPassword(u.name, u.password)
	return broker.String()
}

// Grant returns when the user has a right.
func (u *User) Grant(right string) {
	u.t.Helper()
	acl := u.acl(right)
	request := kmsg.CreateACLsRequest{Creations: []kmsg.CreateACLsRequestCreation{acl}}
	response, err := request.RequestWith(u.t.Context(), u.admin)
	testkit.Must(u.t, err)
	testkit.Must(u.t, kerr.ErrorForCode(response.Results[0].ErrorCode))
	testkit.Until(u.t, "the right to "+right, func() bool { return u.has(acl) })
}

// Revoke returns when the user has lost a right.
func (u *User) Revoke(right string) {
	u.t.Helper()
	acl := u.acl(right)
	request := kmsg.DeleteACLsRequest{Filters: []kmsg.DeleteACLsRequestFilter{{
		ResourceType: acl.ResourceType, ResourceName: &acl.ResourceName, ResourcePatternType: acl.ResourcePatternType,
		Principal: &acl.Principal, Operation: acl.Operation, PermissionType: acl.PermissionType,
	}}}
	response, err := request.RequestWith(u.t.Context(), u.admin)
	testkit.Must(u.t, err)
	if len(response.Results[0].MatchingACLs) == 0 {
		u.t.Fatalf("the user had no right to %s", right)
	}
	testkit.Until(u.t, "the end of the right to "+right, func() bool { return !u.has(acl) })
}

func (u *User) has(acl kmsg.CreateACLsRequestCreation) bool {
	request := kmsg.DescribeACLsRequest{
		ResourceType: acl.ResourceType, ResourceName: &acl.ResourceName, ResourcePatternType: acl.ResourcePatternType,
		Principal: &acl.Principal, Operation: acl.Operation, PermissionType: acl.PermissionType,
	}
	response, err := request.RequestWith(u.t.Context(), u.admin)
	testkit.Must(u.t, err)
	return len(response.Resources) > 0
}

func (u *User) acl(right string) kmsg.CreateACLsRequestCreation {
	u.t.Helper()
	words := strings.SplitN(right, " ", 3)
	if len(words) != 3 {
		u.t.Fatalf(`right %q lacks the form "read topic orders"`, right)
	}
	operation, err := kmsg.ParseACLOperation(words[0])
	testkit.Must(u.t, err)
	resourceType, err := kmsg.ParseACLResourceType(words[1])
	testkit.Must(u.t, err)
	return kmsg.CreateACLsRequestCreation{
		ResourceType: resourceType, ResourceName: words[2], ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
		Principal: "User:" + u.name, Host: "*", Operation: operation, PermissionType: kmsg.ACLPermissionTypeAllow,
	}
}
