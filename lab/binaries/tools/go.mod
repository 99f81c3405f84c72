module lab.test/tools

go 1.24.0
