package main

func adminActions() []operatorAction { return nil }
