module inspected

go 1.18
