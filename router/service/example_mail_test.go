package service_test

import (
	"context"
	"fmt"
	"mime"
	"net/smtp"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

type Mail struct{ To, Subject, Text string }

var mails = service.Topic[Mail]{Name: "mail.send"}

// A mail is sent at least once, and never needs an operator.
func ExampleHandleCall_mail() {
	server, err := serveMail("127.0.0.1:0", 0) // a local SMTP server
	check(err)
	defer server.close()
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	sendMails(app, server.addr, nil)

	const mail = `{"To":"ana@shop.example","Subject":"Your order","Text":"It has shipped."}`
	fmt.Println(shop.deliver("mail.send", "e-1", mail))
	fmt.Println(shop.deliver("mail.send", "e-1", mail))
	fmt.Println(len(server.received("ana@shop.example")), "mail")
	// Output:
	// processed
	// duplicate
	// 1 mail
}

func sendMails(app *service.App, server string, auth smtp.Auth) {
	service.HandleCall(app, mails, service.Topic[any]{}, func(ctx context.Context, m Mail) (any, error) {
		text := fmt.Sprintf("Message-ID: <%s@shop.example>\nFrom: shop@shop.example\nTo: %s\nSubject: %s\n"+
			"Content-Type: text/plain; charset=utf-8\n\n%s", calls.Key(ctx), m.To, mime.QEncoding.Encode("utf-8", m.Subject), m.Text)
		return nil, smtp.SendMail(server, auth, "shop@shop.example", []string{m.To}, []byte(text))
	}, service.CallConfig{MayRepeat: true}, service.Options{})
}
