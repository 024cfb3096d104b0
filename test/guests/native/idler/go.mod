module idler

go 1.19
