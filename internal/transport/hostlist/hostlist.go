// Package hostlist reads the nodes of a broker from a URL, and finds a node that answers.
package hostlist

import (
	"regexp"
	"strings"
)

const schemes = `(?:amqps?|(?:stomp|artemis|kafka)(?:\+ssl)?)://`

var (
	nextURL   = regexp.MustCompile(`,\s*(` + schemes + `)`)
	authority = regexp.MustCompile(`^(` + schemes + `(?:[^/?#]*@)?)([^/?#@,]+(?:,[^/?#@,]+)+)([/?][^@]*)?$`)
)

// Split returns one URL for each node, and at least one. It takes amqp://user@a,b/vhost, and whole URLs separated by
// commas. It validates nothing.
func Split(list string) []string {
	var urls []string
	start := 0
	for _, at := range nextURL.FindAllStringSubmatchIndex(list, -1) {
		urls, start = append(urls, splitHosts(list[start:at[0]])...), at[2]
	}

	return append(urls, splitHosts(list[start:])...)
}

func splitHosts(url string) (urls []string) {
	parts := authority.FindStringSubmatch(url)
	if parts == nil {
		return []string{url}
	}

	for host := range strings.SplitSeq(parts[2], ",") {
		urls = append(urls, parts[1]+strings.TrimSpace(host)+parts[3])
	}

	return urls
}
