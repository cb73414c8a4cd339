// A separate module keeps these tests out of "go test ./...".
module github.com/pinnace-io/pinnace/hack/e2e

go 1.26.0
