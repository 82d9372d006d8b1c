module page

go 1.19
