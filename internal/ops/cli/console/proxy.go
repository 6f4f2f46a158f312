package console

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/pflag"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
)

// proxySecretHeader carries the secret that the proxy shares with the console.
const proxySecretHeader = "Sekali-Proxy-Secret" //nolint:gosec // it is the name of a header

// proxyLogin believes the headers of an authenticating proxy. An address does not prove that a request comes from the
// proxy, since other processes on its host have the same one. So the proxy also sends a secret.
type proxyLogin struct {
	userHeader, groupsHeader   string
	operators, groups, trusted []string
	secretFile                 string

	peers  []netip.Prefix // trusted, parsed
	secret string
}

func (p *proxyLogin) register(fs *pflag.FlagSet) {
	fs.StringVar(&p.userHeader, "user-header", "", "log in through a proxy, which puts the user's name into this `header`")
	fs.StringVar(&p.secretFile, "proxy-secret-file", "",
		"a `file` with the secret that the proxy sends, instead of $SEKALI_CONSOLE_PROXY_SECRET")
	fs.StringVar(&p.groupsHeader, "groups-header", "", "the `header` with the user's groups, separated by commas")
	fs.StringArrayVar(&p.operators, "operator", nil, "the `name` of a user who may make changes; can be repeated")
	fs.StringArrayVar(&p.groups, "operator-group", nil, "a `group` whose members may make changes; can be repeated")
	fs.StringSliceVar(&p.trusted, "trusted-proxy", nil,
		"the proxy's `address` or CIDR range; can be repeated; defaults to 127.0.0.1 and ::1")
}

var headerName = regexp.MustCompile(`^[A-Za-z0-9_-]*$`)

// checked refuses flags that would be ignored, or would let the wrong users in.
func (p *proxyLogin) checked(readOnly bool) (proxyLogin, error) {
	c, names := *p, slices.Concat(p.operators, p.groups)
	switch {
	case p.userHeader == "" && (p.groupsHeader != "" || p.secretFile != "" || len(names)+len(p.trusted) > 0):
		return c, exit.Usagef("which header has the user's name? Give --user-header, such as X-Forwarded-Email or Remote-User")
	case p.userHeader == "":
		return c, nil
	case !headerName.MatchString(p.userHeader + p.groupsHeader):
		return c, exit.Usagef("--user-header and --groups-header take the name of a header, such as Remote-User")
	case readOnly && len(names) > 0:
		return c, exit.Usagef("--read-only has no operators: leave it out, or give no --operator and no --operator-group")
	case !readOnly && len(names) == 0:
		return c, exit.Usagef("who may make changes? Give --operator NAME or --operator-group GROUP, or --read-only for no one")
	case (p.groupsHeader == "") != (len(p.groups) == 0):
		return c, exit.Usagef("--groups-header and --operator-group need each other: give both")
	case strings.Contains(strings.Join(names, ""), ","):
		return c, exit.Usagef("--operator and --operator-group take one name without commas: repeat the flag for more")
	}

	if len(c.trusted) == 0 { // not 127.0.0.0/8, from where a service mesh passes on everyone's requests
		c.trusted = []string{"127.0.0.1", "::1"}
	}
	for _, text := range c.trusted {
		peer, err := netip.ParsePrefix(strings.TrimSpace(text))
		if one, notOne := netip.ParseAddr(strings.TrimSpace(text)); notOne == nil {
			peer, err = one.Unmap().Prefix(one.Unmap().BitLen())
		}
		if err != nil {
			return c, exit.Usagef("--trusted-proxy %q: give an IP address or a range, such as 10.0.3.0/24", text)
		}
		c.peers = append(c.peers, peer)
	}

	return c, nil
}

// proxySecret reads the secret of a proxy login. It must differ from the console's secret, because Prometheus has that
// one, and must not be able to name a user.
func (a *app) proxySecret(p proxyLogin, consoleSecret string) (string, error) {
	if p.userHeader == "" {
		return "", nil
	}

	secret, err := a.ReadSecret("SEKALI_CONSOLE_PROXY_SECRET", "--proxy-secret-file", p.secretFile)
	switch {
	case err != nil:
		return "", err
	case secret == "":
		return "", exit.Usagef("--user-header needs a secret that only the proxy knows: make one with openssl rand -hex 32, "+
			"and give it in --proxy-secret-file or $SEKALI_CONSOLE_PROXY_SECRET. Let the proxy send it in header %s",
			proxySecretHeader)
	case secret == consoleSecret:
		return "", exit.Usagef("the proxy's secret is also the bearer token of the metrics, so a scraper could claim any " +
			"name: make another one with openssl rand -hex 32")
	}

	return secret, nil
}

// user returns the user that the proxy names, with console.ErrViewer for a viewer. public can be nil.
func (p *proxyLogin) user(r *http.Request, public *url.URL) (string, error) {
	from, _ := netip.ParseAddrPort(r.RemoteAddr)
	peer := from.Addr().Unmap().WithZone("")
	if !slices.ContainsFunc(p.peers, func(trusted netip.Prefix) bool { return trusted.Contains(peer) }) {
		return "", advice.Errorf("open the console through its proxy. If %s is the proxy, give it to %s as "+
			"--trusted-proxy", peer, advice.Console)
	}
	if host := (&url.URL{Host: r.Host}).Hostname(); !ownHost(host, public) {
		return "", advice.Errorf("this console is not %q: give %s the --url that users open, and let the proxy pass "+
			"Host", host, advice.Console)
	}
	if sent := r.Header.Values(proxySecretHeader); len(sent) != 1 || !same(sent[0], p.secret) {
		return "", fmt.Errorf("open the console through its proxy, which must set header %s to the proxy's secret",
			proxySecretHeader)
	}

	const repeated = "header %s is repeated: the proxy must replace the one that a client sends"
	users, groups := r.Header.Values(p.userHeader), r.Header.Values(p.groupsHeader)
	switch {
	case len(users) > 1:
		return "", fmt.Errorf(repeated, p.userHeader)
	case len(groups) > 1:
		return "", fmt.Errorf(repeated, p.groupsHeader)
	case len(users) == 0 || users[0] == "":
		return "", fmt.Errorf("log in through the proxy, which must set header %s", p.userHeader)
	case !isUserName(users[0]):
		return "", fmt.Errorf("header %s is not one user's name: let the proxy set it to a login name or an email "+
			"address", p.userHeader)
	}

	if slices.Contains(p.operators, users[0]) {
		return users[0], nil
	}
	for group := range strings.SplitSeq(strings.Join(groups, ""), ",") {
		if slices.Contains(p.groups, strings.TrimSpace(group)) {
			return users[0], nil
		}
	}

	return users[0], console.ErrViewer
}

// ownHost stops DNS rebinding: a site whose name resolves to a trusted address could send any header from a browser
// there. Such a name has a dot, unlike localhost or the name of a proxy's upstream.
func ownHost(host string, public *url.URL) bool {
	_, err := netip.ParseAddr(host)
	return err == nil || !strings.Contains(host, ".") || public != nil && strings.EqualFold(host, public.Hostname())
}

// isUserName refuses two names that a proxy has joined with a comma, and what proxies send for an unset variable.
func isUserName(name string) bool {
	const longest = 254 // of an email address
	odd := func(r rune) bool { return r == ',' || r == utf8.RuneError || !unicode.IsPrint(r) }

	return len(name) <= longest && !strings.ContainsFunc(name, odd) && strings.IndexAny(name, "({$") != 0 && name != "-"
}
