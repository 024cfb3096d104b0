module assay/node

go 1.21
