module followers

go 1.19
