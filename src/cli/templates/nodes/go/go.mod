module example.com/first-node

go 1.18
