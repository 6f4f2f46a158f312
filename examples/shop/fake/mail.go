package fake

import (
	"bytes"
	"net"
	"net/mail"
	"net/textproto"
)

// Mail is one that the server has accepted.
type Mail struct{ ID, To, Subject string }

// StartMail starts an SMTP server that calls accepted for each mail. Close the listener to stop it.
func StartMail(accepted func(Mail)) (net.Listener, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}

	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				converse(textproto.NewConn(conn), accepted)
			}()
		}
	}()

	return listener, nil
}

func converse(c *textproto.Conn, accepted func(Mail)) {
	for reply := "220 ready"; c.PrintfLine("%s", reply) == nil; {
		line, err := c.ReadLine()
		if err != nil {
			return
		}

		if reply = "250 ok"; line == "DATA" && !receive(c, accepted) {
			return
		}
	}
}

func receive(c *textproto.Conn, accepted func(Mail)) bool {
	if c.PrintfLine("354 go on") != nil {
		return false
	}
	text, err := c.ReadDotBytes()
	if err != nil {
		return false
	}
	m, err := mail.ReadMessage(bytes.NewReader(text))
	if err != nil {
		return false
	}

	accepted(Mail{ID: m.Header.Get("Message-ID"), To: m.Header.Get("To"), Subject: m.Header.Get("Subject")})
	return true
}
