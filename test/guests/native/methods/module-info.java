module methods {}
