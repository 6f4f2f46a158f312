package main

import (
	"context"
	"fmt"
	"net"
	"net/smtp"

	"github.com/sekali-mq/sekali/middleware/calls"
)

// Mail is a notice to a customer.
type Mail struct {
	OrderID string `json:"order_id"`
	To      string `json:"to"`
	Subject string `json:"subject"`
}

// sendMail may run twice for one mail, because SMTP has no idempotency key. Both copies have the same Message-ID.
func (s *shop) sendMail(ctx context.Context, m Mail) (none struct{}, err error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", s.smtpAddress)
	if err != nil {
		return none, calls.NotMade(err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })() // net/smtp takes no context

	client, err := smtp.NewClient(conn, "shop.example")
	if err != nil {
		return none, err
	}
	if err := client.Mail("orders@shop.example"); err != nil {
		return none, err
	}
	if err := client.Rcpt(m.To); err != nil {
		return none, err
	}

	data, err := client.Data()
	if err != nil {
		return none, err
	}
	fmt.Fprintf(data, "Message-ID: <%s@shop.example>\r\nFrom: orders@shop.example\r\nTo: %s\r\nSubject: %s\r\n\r\n%[3]s.\r\n",
		calls.Key(ctx), m.To, m.Subject)

	return none, data.Close()
}
