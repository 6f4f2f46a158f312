package main

func Example() {
	main()
	// Output: 3 messages for 2 orders: 8 of 10 apples are left
}
