package main

func letterActions() []operatorAction { return nil }
