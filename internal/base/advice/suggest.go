package advice

import (
	"github.com/sekali-mq/sekali/internal/base/shell"
)

// SuggestResume returns the command that resumes a consumer.
func SuggestResume(consumer string) string {
	return shell.Command("sekali resume", "--why ...", shell.Word(consumer))
}

// SuggestEnforce returns the command that ends a consumer's observe mode.
func SuggestEnforce(consumer string) string {
	return shell.Command("sekali inbox mode", "--why ...", shell.Word(consumer), "enforce")
}

// SuggestCollect returns the command that collects from queues.
func SuggestCollect(flags string, queues ...string) string {
	operands := make([]string, len(queues))
	for i, queue := range queues {
		operands[i] = shell.Word(queue)
	}

	return shell.Command("sekali dlq collect", flags, operands...)
}

// SuggestRedrive returns the command that sends the dead letters of a key.
func SuggestRedrive(key string) string {
	return "sekali dlq redrive --key " + shell.Quote(key) + " --why ..."
}

// SuggestRedriveAll returns the command that sends the dead letters of a consumer.
func SuggestRedriveAll(consumer string) string {
	return "sekali dlq redrive --consumer " + shell.Word(consumer) + " --why ..."
}
