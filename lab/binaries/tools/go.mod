module lab.test/tools

go 1.27.0
