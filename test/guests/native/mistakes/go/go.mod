module mistakes

go 1.19
