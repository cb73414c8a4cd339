// A separate module keeps these tests out of "go test ./...".
module github.com/pinnace-io/pinnace/test/e2e

go 1.27.0
