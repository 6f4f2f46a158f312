package calls_test

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var errLostReply = errors.New("the connection broke after DATA")

// mail delivers the message with this text once. It returns the key that the handler got, or "" if it did not run.
func (r *rig) mail(box *inbox.Inbox, text string, result error) (key string, err error) {
	claim := inbox.Claim{Consumer: consumer, Key: "mail", Fingerprint: inbox.Fingerprint([]byte(text))}
	_, err = box.Do(r.Context(), claim, func(ctx context.Context) error {
		key = calls.Key(ctx)
		return result
	})
	return key, err
}

func (r *rig) timeoutPasses() {
	_, err := r.db.ExecContext(r.Context(), "UPDATE sekali_calls SET until_at = first_at WHERE first_at IS NOT NULL")
	testkit.Must(r, err)
}

func TestMayRepeatKeepsItsKeyUntilItSucceeds(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		box := r.process(calls.Config{MayRepeat: true, Timeout: time.Hour})
		first, _ := r.mail(box, "hello", calls.NotMade(errors.New("421")))

		for _, result := range []error{errLostReply, inbox.Permanent(errors.New("550")), nil} {
			key, err := r.mail(box, "hello", result)
			if key != first || !errors.Is(err, result) || r.call().State == "uncertain" {
				r.Fatalf("after %v: key %q, want %q; error %v; call %+v", result, key, first, err, r.call())
			}
		}
		if key, err := r.mail(box, "hello", nil); key != "" || err != nil {
			r.Errorf("a copy ran with key %q: %v", key, err)
		}
		if key, err := r.mail(box, "other", nil); key != "" || !errors.Is(err, inbox.ErrConflict) {
			r.Errorf("other content ran with key %q: %v", key, err)
		}
	})
}

func TestMayRepeatSendsAnEditedMessageWithAnotherKey(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	box := r.process(calls.Config{MayRepeat: true})

	first, _ := r.mail(box, "to a wrong address", inbox.Permanent(errors.New("550")))
	if key, err := r.mail(box, "to the right address", nil); key == "" || key == first || err != nil {
		t.Errorf("key %q after %q: %v", key, first, err)
	}
}

// An instance without MayRepeat is that of an earlier deploy, or runs beside the new one.
func TestMayRepeatContinuesAnUncertainCall(t *testing.T) {
	t.Parallel()
	for _, resolved := range []bool{false, true} {
		r := newRig(t, "sqlite", courier.Config{})
		old, box := r.process(calls.Config{}), r.process(calls.Config{MayRepeat: true})

		want, _ := r.mail(box, "hello", errLostReply)
		if key, err := r.mail(old, "hello", nil); key != "" || !errors.Is(err, calls.ErrUncertain) {
			t.Fatalf("the instance without MayRepeat ran with key %q: %v", key, err)
		}
		if resolved {
			testkit.Must(t, r.ledger.ResolveMade(t.Context(), r.call().ID, nil, inbox.Note{Who: "ana", Why: "it arrived"}))
			want = ""
		}

		if key, err := r.mail(box, "hello", nil); key != want || err != nil || r.call().State != "done" {
			t.Errorf("resolved %t: key %q, want %q; error %v; call %+v", resolved, key, want, err, r.call())
		}
	}
}

func TestMayRepeatAsksFindFirst(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		found   *message.Message
		err     error
		repeats bool
	}{{found: message.NewMessage("1", nil)}, {repeats: true}, {err: errors.New("503"), repeats: true}} {
		r := newRig(t, "sqlite", courier.Config{})
		find := func(context.Context, string) (*message.Message, error) { return c.found, c.err }
		box := r.process(calls.Config{MayRepeat: true, Find: find})

		first, _ := r.mail(box, "hello", errLostReply)
		r.timeoutPasses()
		if key, err := r.mail(box, "hello", nil); (key == first) != c.repeats || err != nil {
			t.Errorf("%+v: key %q after %q: %v", c, key, first, err)
		}
	}
}

func TestMayRepeatWaitsForAHandlerThatIgnoresItsTimeout(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		config := calls.Config{MayRepeat: true, Timeout: timeout}
		box, other := r.process(config), r.process(config)

		claim := inbox.Claim{Consumer: consumer, Key: "mail", Fingerprint: inbox.Fingerprint([]byte("hello"))}
		_, err := box.Do(r.Context(), claim, func(ctx context.Context) error {
			<-ctx.Done()
			r.eventually("the deadline is renewed", func() bool { return time.Until(r.call().Until) > timeout*2/3 })
			if key, err := r.mail(other, "hello", nil); key != "" || err == nil {
				r.Errorf("a copy ran with key %q beside the first attempt: %v", key, err)
			}
			return nil
		})
		testkit.Must(r, err)
	})
}

// The error describes the handler's last connection. An earlier one may have had its effect.
func TestADialErrorDoesNotProveThatACallWasNotMade(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	box := r.process(calls.Config{})
	_, refused := net.Dial("tcp", testkit.ClosedAddress(t))

	_, _ = r.mail(box, "hello", refused)
	r.timeoutPasses()
	if key, err := r.mail(box, "hello", nil); key != "" || !errors.Is(err, calls.ErrUncertain) {
		t.Errorf("it ran again with key %q: %v", key, err)
	}
}
