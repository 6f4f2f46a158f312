package console

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/visit"
)

// login decides who a request to the console is from: by a proxy's header, or by the secret of the link. Loopback
// alone is no login, because other users of the machine reach it too, and so do other sites in a browser.
type login struct {
	proxy  proxyLogin
	public *url.URL // --url, ending with a slash; nil without it
	secret string
	given  bool   // the secret is not a random one
	cookie string // its name
	who    string // the operator of the link; "" if it is read-only
}

// newLogin checks the flags of the console.
func (a *app) newLogin(f consoleFlags) (l *login, err error) {
	l = new(login)
	if l.proxy, err = f.proxy.checked(f.readOnly); err != nil {
		return l, err
	}
	if l.public, err = publicURL(f.url); err != nil {
		return l, err
	}
	if l.secret, err = a.ReadSecret("SEKALI_CONSOLE_SECRET", "--secret-file", f.secretFile); err != nil {
		return l, err
	}
	if l.proxy.secret, err = a.proxySecret(l.proxy, l.secret); err != nil {
		return l, err
	}
	l.given, l.secret = l.secret != "", cmp.Or(l.secret, rand.Text())
	if l.proxy.userHeader == "" && !f.readOnly {
		l.who, err = a.Who()
	}

	return l, err
}

func publicURL(text string) (*url.URL, error) {
	if text == "" {
		return nil, nil
	}

	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil ||
		strings.ContainsAny(text, "?#;") {
		return nil, exit.Usagef("--url: give the address that users open, such as https://example.com/ops/sekali/")
	}
	// Browsers write an origin in lower case, and without the default port.
	u.Host = strings.TrimSuffix(strings.ToLower(u.Host), map[string]string{"http": ":80", "https": ":443"}[u.Scheme])
	u.Path = cmp.Or(u.Path, "/")

	return u.JoinPath("/"), nil
}

// link returns what users open. A secret that was given stays out of it, and so out of logs.
func (l *login) link(address string) string {
	link := "http://" + address + "/"
	if l.public != nil {
		link = l.public.String()
	}
	if l.given || l.proxy.userHeader != "" {
		return link
	}

	return link + "?secret=" + l.secret
}

// base is the console's path in a browser, or "" if that is not known.
func (l *login) base() string {
	if l.public == nil {
		return ""
	}

	return l.public.EscapedPath()
}

// guard passes the requests of those who have logged in to the handler that page returns. It tells the others
// why they are refused, which the console itself does not.
func (l *login) guard(page func(visit.Visit) http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// A + in a pasted link arrives as a blank.
		if l.proxy.userHeader == "" && same(strings.ReplaceAll(r.URL.Query().Get("secret"), " ", "+"), l.secret) {
			l.remember(w)
			return
		}

		if _, err := l.authorize(r); isRefusal(err) {
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		if l.public != nil {
			r = r.Clone(r.Context())
			r.Host = l.public.Host // whatever the proxy made of it: forms must come from there
		}
		page(visit.Visit{Base: l.base()}).ServeHTTP(w, r)
	})
}

// authorize is the console's Config.Authorize.
func (l *login) authorize(r *http.Request) (string, error) {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	metrics := strings.HasSuffix(r.URL.Path, "/metrics")
	if metrics && strings.EqualFold(scheme, "Bearer") && same(token, l.secret) {
		return guest, console.ErrViewer
	}

	name, err := l.user(r)
	if isRefusal(err) && metrics {
		err = fmt.Errorf("%w. To scrape this page, send $SEKALI_CONSOLE_SECRET as a bearer token", err)
	}

	return name, err
}

// guest is the name of a viewer who has only shown a secret.
const guest = "guest"

// user returns the person who has logged in, with console.ErrViewer for a viewer.
func (l *login) user(r *http.Request) (string, error) {
	if l.proxy.userHeader != "" {
		return l.proxy.user(r, l.public)
	}

	isSession := func(c *http.Cookie) bool { return same(c.Value, l.session()) }
	if !slices.ContainsFunc(r.CookiesNamed(l.cookie), isSession) {
		return "", advice.Errorf("open the link of %s, which ends with ?secret= and its secret", advice.Console)
	}
	if l.who == "" {
		return guest, console.ErrViewer
	}

	return l.who, nil
}

func isRefusal(err error) bool { return err != nil && !errors.Is(err, console.ErrViewer) }

// remember trades the secret for a cookie. Without --url, the browser works out the cookie's path and the next page.
// With SameSite=Strict, a link in a chat or a wiki would not log in.
func (l *login) remember(w http.ResponseWriter) {
	path := l.base()
	if len(path) > 1 {
		path = strings.TrimSuffix(path, "/")
	}
	http.SetCookie(w, &http.Cookie{ //nolint:gosec // there is no TLS on loopback
		Name: l.cookie, Value: l.session(), Path: path, HttpOnly: true, SameSite: http.SameSiteLaxMode,
		Secure: l.public != nil && l.public.Scheme == "https",
	})
	w.Header().Set("Location", cmp.Or(l.base(), "./"))
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(http.StatusSeeOther)
}

// session is the value of the cookie.
func (l *login) session() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(l.secret))) }

// same compares secrets in constant time. It compares their hashes, so that the time does not show a length either.
func same(a, b string) bool {
	hashOfA := sha256.Sum256([]byte(a))
	hashOfB := sha256.Sum256([]byte(b))

	return subtle.ConstantTimeCompare(hashOfA[:], hashOfB[:]) == 1
}
