module github.com/pinnace-io/pinnace/examples/mtls

go 1.27.0
