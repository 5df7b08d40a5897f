// Usage: bank NAME. Reaches one assertion and violates another. Both have NAME in their message.
package main

import (
	"os"
	"syscall"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
	name := os.Args[1]
	assert.Reachable("go started "+name, nil)
	if len(os.Args) > 2 {
		// Lets another process start, so that both have their file open when they write.
		time.Sleep(time.Second)
	}
	assert.Always(false, "go "+name, map[string]any{"id": uint64(1<<63 + 1)})
	if name == "before-exec" {
		syscall.Exec(os.Args[0], []string{os.Args[0], "after-exec"}, os.Environ())
	}
	if len(os.Args) > 2 && os.Args[2] == "stay" {
		time.Sleep(time.Hour)
	}
}
