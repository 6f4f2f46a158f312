package main

import "github.com/sekali-mq/sekali/internal/shell"

// suggestResume returns the command that resumes a consumer.
func suggestResume(consumer string) string {
	return shell.Command("sekali resume", "--why ...", shell.Word(consumer))
}

// suggestCollect returns the command that collects from queues.
func suggestCollect(flags string, queues ...string) string {
	operands := make([]string, len(queues))
	for i, queue := range queues {
		operands[i] = shell.Word(queue)
	}

	return shell.Command("sekali dlq collect", flags, operands...)
}

// suggestRedrive returns the command that sends the dead letters of a key.
func suggestRedrive(key string) string {
	return "sekali dlq redrive --key " + shell.Quote(key) + " --why ..."
}
